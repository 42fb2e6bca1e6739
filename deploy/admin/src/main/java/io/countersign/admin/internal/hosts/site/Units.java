package io.countersign.admin.internal.hosts.site;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.hosts.UnitCalls;
import io.countersign.deploy.local.internal.PipedProcess;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The systemd units of the nodes on this machine. */
public final class Units {
  private static final String BACKUP_UNIT =
      "/usr/lib/countersign/systemd/countersign-backup@.service";

  private Units() {}

  /** Returns true if systemd runs this machine, by the test of {@code sd_booted(3)}. */
  public static boolean areAvailable() {
    return Files.isDirectory(Path.of("/run/systemd/system"));
  }

  /** Returns the command that enables and starts nodes. */
  public static List<String> startCommand(List<String> nodes) {
    List<String> command = new ArrayList<>(List.of("systemctl", "enable", "--now"));
    nodes.forEach(node -> command.add(unit(node)));
    return command;
  }

  private static String unit(String node) {
    return "countersign@" + node;
  }

  /** Enables and starts nodes, as root, and waits until systemd reports them as started. */
  public static void start(List<String> nodes, Listener listener)
      throws IOException, InterruptedException {
    listener.progress("starting " + String.join(", ", nodes));
    boolean started = succeeds(startCommand(nodes), listener);
    List<String> down = new ArrayList<>();
    for (String node : nodes) {
      if (!succeeds(List.of("systemctl", "is-active", "--quiet", unit(node)), listener)) {
        down.add(node);
      }
    }
    if (!started || !down.isEmpty()) {
      List<String> failed = down.isEmpty() ? nodes : down;
      throw new AdminException(
          Reason.LOCAL,
          "the nodes are installed, but systemd could not enable and start %s: see 'journalctl -u %s', fix the cause, and repeat this command"
              .formatted(String.join(", ", failed), unit(failed.get(0))));
    }
    listener.progress("running, and enabled at boot: " + String.join(", ", nodes));
  }

  /** Does, as root, what a command has asked for an installed node. */
  public static void serve(UnitCalls.Verb verb, String node, Path home)
      throws IOException, InterruptedException {
    if (verb == UnitCalls.Verb.RENEW_BACKUPS) {
      renewBackups(node, home);
      return;
    }
    if (verb == UnitCalls.Verb.STOP) {
      if (!succeeds(List.of("systemctl", "stop", unit(node)), Listener.SILENT)) {
        throw new AdminException(
            Reason.LOCAL,
            "systemd could not stop %s: stop it yourself, and repeat this command"
                .formatted(unit(node)));
      }
      return;
    }
    boolean restarts = verb == UnitCalls.Verb.RESTART || verb == UnitCalls.Verb.TRY_RESTART;
    if (!(restarts || node.endsWith(RingSites.APPROVERS_SUFFIX))
        || !SiteHome.installed(home).containsKey(node)) {
      throw new AdminException(
          Reason.LOCAL,
          "%s has no %s %s: run 'sudo countersign doctor'"
              .formatted(home, restarts ? "node" : "approvers' node", node));
    }
    if (verb == UnitCalls.Verb.TRY_RESTART) {
      if (!succeeds(List.of("systemctl", "try-restart", unit(node)), Listener.SILENT)) {
        throw new AdminException(
            Reason.LOCAL,
            "%s did not start again: see 'journalctl -u %s'".formatted(node, unit(node)));
      }
      return;
    }
    if (verb == UnitCalls.Verb.RESTART
        && !succeeds(List.of("systemctl", "stop", unit(node)), Listener.SILENT)) {
      throw new AdminException(
          Reason.LOCAL, "systemd could not stop %s: restart it yourself".formatted(unit(node)));
    }
    if (verb != UnitCalls.Verb.LEAVE_OFF) {
      start(List.of(node), Listener.SILENT);
    }
  }

  /** Stops a node's unit for good, as root. */
  public static void disable(String node, Listener listener)
      throws IOException, InterruptedException {
    if (!succeeds(List.of("systemctl", "disable", "--now", unit(node)), Listener.SILENT)) {
      listener.progress("run: sudo systemctl disable --now " + unit(node));
    }
  }

  private static void renewBackups(String ring, Path home)
      throws IOException, InterruptedException {
    String unit = "countersign-backup@" + ring;
    if (!SiteHome.names(home.resolve("rings")).contains(ring)
        || !succeeds(List.of("systemctl", "link", BACKUP_UNIT), Listener.SILENT)
        || !succeeds(List.of("systemctl", "enable", unit), Listener.SILENT)
        || !succeeds(List.of("systemctl", "restart", unit), Listener.SILENT)) {
      throw new AdminException(
          Reason.LOCAL,
          "systemd could not enable and start %1$s: see 'systemctl status %1$s'".formatted(unit));
    }
  }

  /**
   * Regenerates the units' access to tokens, as root, and restarts the running backup units with
   * it.
   */
  public static void followTokens(Listener listener) throws IOException, InterruptedException {
    if (!succeeds(List.of("systemctl", "daemon-reload"), listener)
        || !succeeds(
            List.of("systemctl", "try-restart", "countersign-backup@*.service"), listener)) {
      throw new AdminException(
          Reason.LOCAL,
          "systemd did not take the units' new settings, so they may not reach the token: run 'sudo systemctl daemon-reload', and restart them");
    }
  }

  /** Stops and disables replaced nodes, as root, if systemd runs this machine. */
  public static void retire(List<String> nodes, Listener listener)
      throws IOException, InterruptedException {
    for (String node : areAvailable() ? nodes : List.<String>of()) {
      if (!succeeds(List.of("systemctl", "disable", "--quiet", "--now", unit(node)), listener)) {
        listener.progress("warning: disable " + unit(node) + " yourself");
      }
      var _ = succeeds(List.of("systemctl", "reset-failed", unit(node)), Listener.SILENT);
    }
  }

  private static boolean succeeds(List<String> command, Listener listener)
      throws IOException, InterruptedException {
    return PipedProcess.run(
            command, InputStream.nullInputStream(), listener::progress, listener::progress)
        == 0;
  }
}
