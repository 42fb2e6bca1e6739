package io.countersign.admin.internal.backup.renewing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.deploy.local.internal.PipedProcess;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sets up this host's SSH login at the host that keeps its backups (the {@link BackupStore}). It
 * makes an SSH key, prints the command by which the store's owner admits that key, and adds the
 * store's host key to {@code known_hosts} once the operator has confirmed its fingerprint.
 */
public final class StoreLogin {
  /** Other commands may bring their own keys and options, so they are left to the operator. */
  private static final Pattern PLAIN_SSH =
      Pattern.compile(
          "ssh +((?:-p *[0-9]{1,5} +)?([a-z_][a-z0-9_-]{0,31})@([A-Za-z0-9][A-Za-z0-9.:-]*))");

  private static final Pattern PUBLIC_KEY = Pattern.compile("ssh-ed25519 [A-Za-z0-9+/]{68}");
  private static final Pattern FINGERPRINT = Pattern.compile("SHA256:[A-Za-z0-9+/]{43}");
  private static final Pattern ONE_LINE = Pattern.compile("\\A.+\\z");
  private static final int EXIT_SSH = 255;
  private static final String SSH = "ssh -o BatchMode=yes -o ConnectTimeout=20";

  // In these scripts, the arguments are ssh's port option and destination.
  private static final String LOG_IN = SSH + " -o StrictHostKeyChecking=yes \"$@\" list >/dev/null";

  /** Prints the host's line for known_hosts. It uses a scratch file, and offers no key. */
  private static final String FETCH_HOST_KEY =
      "f=$(mktemp) && "
          + SSH
          + " -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile=\"$f\" -o CheckHostIP=no"
          + " -o UpdateHostKeys=no -o PreferredAuthentications=none \"$@\" list >/dev/null;"
          + " cat \"$f\" && rm \"$f\"";

  // In these, the argument is that line.
  private static final String PRINT_FINGERPRINT =
      "printf '%s\\n' \"$1\" | ssh-keygen -l -E sha256 -f -";
  private static final String ADD_KNOWN_HOST = "printf '\\n%s\\n' \"$1\" >>~/.ssh/known_hosts";

  /** Prints the public half of the user's default key, which it makes if there is none. */
  private static final String OWN_KEY =
      "f=~/.ssh/id_ed25519 && mkdir -p ~/.ssh"
          + " && { [ -e \"$f\" ] || ssh-keygen -q -t ed25519 -N '' -f \"$f\"; }"
          + " && ssh-keygen -y -P '' -f \"$f\"";

  private record Result(int exit, String out, String errors) {}

  private final List<String> asUser;

  /**
   * @param asUser the words that run a command as the user who sends the backups; none for the
   *     caller
   */
  public StoreLogin(List<String> asUser) {
    this.asUser = asUser;
  }

  /**
   * Sets up the login if the command is {@code ssh [-p PORT] USER@HOST}, and a trial fails because
   * the host key is unknown or this host's key is refused. Any other failure, such as a changed
   * host key, is left to {@link Renewal#tryStore}.
   *
   * @param operator asks a question, and returns true if the answer is yes
   */
  public void prepare(String via, Predicate<String> operator, Listener listener)
      throws IOException, InterruptedException {
    Matcher ssh = PLAIN_SSH.matcher(via.strip());
    if (!ssh.matches()) {
      return;
    }
    String[] destination = ssh.group(1).split(" +", -1);
    Result login = run(LOG_IN, destination);
    boolean hostKeyUnknown = login.errors().contains("host key is known for");
    boolean ownKeyRefused = login.errors().contains("Permission denied");
    if (login.exit() != EXIT_SSH || !(hostKeyUnknown || ownKeyRefused)) {
      return;
    }
    String host = ssh.group(3);
    String key = find(PUBLIC_KEY, run(OWN_KEY), "make or read the SSH key ~/.ssh/id_ed25519");
    listener.progress("Send this command to the store's owner, who runs it on " + host + ":");
    listener.progress("  sudo countersign-store add " + ssh.group(2) + " " + key);
    if (hostKeyUnknown) {
      pinHostKey(destination, host, operator, listener);
    } else if (!operator.test("Has the owner run it?")) {
      throw new AdminException(
          Reason.LOCAL, host + " refuses this site's key: repeat this once its owner has added it");
    }
  }

  private void pinHostKey(
      String[] destination, String host, Predicate<String> operator, Listener listener)
      throws IOException, InterruptedException {
    String line = find(ONE_LINE, run(FETCH_HOST_KEY, destination), "fetch the store's host key");
    String fingerprint =
        find(FINGERPRINT, run(PRINT_FINGERPRINT, line), "read the store's host key");
    listener.progress("The host key of " + host + " has the fingerprint " + fingerprint);
    if (!operator.test("Has the owner's command printed the same fingerprint?")) {
      throw new AdminException(
          Reason.LOCAL,
          "the host key of %s is not confirmed, and was not saved. If the fingerprints differ, another host answers: check the name and the network, and repeat this"
              .formatted(host));
    }
    Result saved = run(ADD_KNOWN_HOST, line);
    if (saved.exit() != 0) {
      throw failure(saved, "add the store's host key to ~/.ssh/known_hosts");
    }
  }

  private static String find(Pattern wanted, Result result, String job) {
    Matcher found = wanted.matcher(result.out());
    if (result.exit() != 0 || !found.find()) {
      throw failure(result, job);
    }
    return found.group();
  }

  private static AdminException failure(Result result, String job) {
    return new AdminException(
        Reason.LOCAL,
        "cannot %s (%s): correct that, or set up the login by hand, as in docs/operate/backups.md#prepare-the-store"
            .formatted(job, result.errors()));
  }

  private Result run(String script, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(asUser);
    command.addAll(List.of("sh", "-c", "umask 077; " + script, "sh"));
    command.addAll(List.of(arguments));
    List<String> out = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    int exit = PipedProcess.run(command, InputStream.nullInputStream(), out::add, errors::add);
    return new Result(exit, String.join("\n", out), String.join(" ", errors));
  }
}
