package io.countersign.admin.internal.incidents.pause;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.incidents.pause.PauseResult.State;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.findings.PauseFindings;
import io.countersign.client.internal.Ticker;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.device.internal.check.PauseFile;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.Remarks;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * Runs {@code pause --device} and {@code resume --device}, with which an operator stops a signing
 * device on their own host, or lets it sign again. It writes or deletes the device's {@link
 * PauseFile}, so it needs no card or coordinator, and works at every record version.
 */
public record SitePause(String device, PauseFile file, Ticker ticker) {
  private static final Duration INTERVAL = Duration.ofMillis(250);

  /** Returns the pause of a node on this machine, and fails unless the node is a device. */
  public static SitePause of(NodeConfig node) {
    if (node.part() instanceof NodeConfig.DevicePart part) {
      return new SitePause(node.node(), PauseFile.beside(part.shares()), Ticker.SYSTEM);
    }
    throw new AdminException(
        Reason.LOCAL,
        node.node() + " is not a device: name the node that holds this site's shares");
  }

  /** Warns of revocations that go on, and asks for confirmation if a key of the device unwraps. */
  public static void warn(NodeConfig node, Listener listener) throws IOException {
    Ring ring = RingHome.ringOf(node);
    Revokers.atSite(ring, node.node()).forEach(listener::progress);
    Pausing.confirm(
        Pausing.unwrapping(ring.keysOf(node.node()).stream())
            .map(
                "key %s unwraps secrets: if too few of its devices are left, a crypto service that restarts stays sealed"
                    ::formatted)
            .toList(),
        listener);
  }

  /** Returns the step that follows a pause if the cause is a stolen site. */
  public static Optional<String> afterTheft(NodeConfig node) throws IOException {
    Ring ring = RingHome.ringOf(node);
    return RingSites.isSite(ring, node.node()) && ring.inForce(Role.COORDINATOR).size() > 1
        ? Optional.of(
            "If another site was stolen, go on with: sudo countersign member shut-out SITE")
        : Optional.empty();
  }

  /** Returns a finding for each paused device among this machine's nodes. */
  public static List<Finding> findings(RingFolder folder, List<NodeConfig> nodes) {
    boolean packaged = folder.path().startsWith(SystemPlace.PACKAGED.home());
    return nodes.stream()
        .filter(node -> node.part() instanceof NodeConfig.DevicePart)
        .map(SitePause::of)
        .flatMap(one ->
            one
                .file
                .read()
                .map(text -> PauseFindings.ofDevice(one.device, text, packaged))
                .stream())
        .toList();
  }

  /** Pauses the device, and waits until it has logged the pause. */
  public PauseResult pause(String user, String reason, Instant now, Duration patience)
      throws IOException, InterruptedException {
    file.write(
        Optional.of(
            "%s paused %s at %s%s"
                .formatted(
                    user,
                    target(),
                    now.truncatedTo(ChronoUnit.SECONDS),
                    reason.isEmpty() ? "" : ": " + Remarks.quoted(reason))));
    Optional<String> text = file.read();
    if (ticker.after(patience).await(INTERVAL, () -> isConfirmed(text))) {
      return new PauseResult(
          State.STOPPED,
          target(),
          List.of(device),
          List.of(),
          "paused: %s; a key still signs while enough of its other devices do".formatted(target()));
    }
    return new PauseResult(
        State.PAUSING,
        target(),
        List.of(),
        List.of(device),
        "NOT confirmed: %s. If it is down, it starts paused. If it runs, stop it"
            .formatted(target()));
  }

  /**
   * Ends the operator's pause, and waits for a device that confirmed it. A pause by a card stays.
   */
  public PauseResult resume(Listener listener, Duration patience)
      throws IOException, InterruptedException {
    Optional<String> text = file.read();
    if (text.isEmpty()) {
      return new PauseResult(State.RESUMED, target(), "not paused: " + target());
    }
    if (!listener.confirm(
        List.of(
            text.get(),
            "Open grants and approved requests will go on: end those that must not, or revoke their requester, first."))) {
      throw new AdminException(Reason.LOCAL, "not confirmed, so the pause stays");
    }
    boolean known = isConfirmed(text);
    file.write(Optional.empty());
    boolean logged = known && ticker.after(patience).await(INTERVAL, () -> !isConfirmed(text));
    return new PauseResult(
        State.RESUMED,
        target(),
        logged ? List.of(device) : List.of(),
        logged ? List.of() : List.of(device),
        "resumed: " + target());
  }

  private boolean isConfirmed(Optional<String> text) {
    return file.logged().read().equals(text);
  }

  private String target() {
    return "device " + device;
  }
}
