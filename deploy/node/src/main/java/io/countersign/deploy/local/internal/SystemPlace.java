package io.countersign.deploy.local.internal;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The home directory of the service user on a machine with the Debian package. The systemd unit
 * {@code countersign@NAME} runs {@code NAME/node.conf} in it.
 */
public record SystemPlace(Path home, String user) {
  /** The directory and the user that the package creates. */
  public static final SystemPlace PACKAGED =
      new SystemPlace(Path.of("/var/lib/countersign"), "countersign");

  /** Matches the variables by which a token's library, and the token, are found. */
  public static final String TOKEN_VARIABLES =
      "SOFTHSM2_CONF|TPM2_PKCS11_(STORE|TCTI)|P11_KIT_SERVER_ADDRESS|COUNTERSIGN_PKCS11_MODULE";

  private static final String ROOT = "root";
  private static final Pattern PASSED_ON =
      Pattern.compile("LANG|LC_[A-Z]+|TZ|COUNTERSIGN_ROSTER|" + TOKEN_VARIABLES);

  /** Returns the package's place if that is the given home directory. */
  public static Optional<SystemPlace> forHome(Path home) {
    return Optional.of(PACKAGED).filter(place -> place.home.equals(home));
  }

  /**
   * Returns true if the directory is there and belongs to the service user, who is the caller or
   * root.
   */
  public boolean isOpenTo(String caller) throws IOException {
    return (caller.equals(ROOT) || caller.equals(user))
        && Files.isDirectory(home)
        && Files.getOwner(home).getName().equals(user);
  }

  /**
   * Returns a command that runs another as the service user, or empty unless the caller is root.
   * Root itself writes nothing here: the service user could redirect such writes with links.
   *
   * <p>The command has no controlling terminal, cannot gain privileges, and ends with the thread
   * that starts it. Run it with {@link PipedProcess}, so that it inherits no terminal either.
   *
   * @param environment the caller's; only the locale, time zone, roster hash and {@link
   *     #TOKEN_VARIABLES} are passed on
   */
  public Optional<List<String>> asUser(
      String caller, Map<String, String> environment, List<String> command) throws IOException {
    if (!caller.equals(ROOT) || user.equals(ROOT) || !isOpenTo(caller)) {
      return Optional.empty();
    }
    List<String> whole = new ArrayList<>(List.of("setsid", "--wait"));
    whole.addAll(dropping());
    whole.addAll(List.of("--reset-env", "--", "env"));
    new TreeMap<>(environment)
        .forEach((name, value) -> {
          if (PASSED_ON.matcher(name).matches()) {
            whole.add(name + "=" + value);
          }
        });
    whole.addAll(command);
    return Optional.of(whole);
  }

  /** Returns the program and options by which root becomes the service user for good. */
  public List<String> dropping() {
    return List.of(
        "setpriv",
        "--reuid=" + user,
        "--regid=" + user,
        "--init-groups",
        "--no-new-privs",
        "--pdeathsig=TERM");
  }

  /**
   * Checks that {@link #expose} would replace nothing.
   *
   * @throws FileAlreadyExistsException if something else has the node's name
   */
  public void requireFree(String ring, String node) throws IOException {
    Path link = home.resolve(node);
    boolean taken =
        Files.isSymbolicLink(link)
            ? !Files.readSymbolicLink(link).equals(target(ring, node))
            : Files.exists(link) || node.equals("rings");
    if (taken) {
      throw new FileAlreadyExistsException(
          link.toString(),
          null,
          "the systemd unit of "
              + node
              + " needs this name: move what has it, or choose another --home");
    }
  }

  /** Links an installed node to where its unit looks, unless that is done already. */
  public void expose(String ring, String node) throws IOException {
    requireFree(ring, node);
    if (!Files.isSymbolicLink(home.resolve(node))) {
      Files.createSymbolicLink(home.resolve(node), target(ring, node));
      PrivateFiles.sync(home);
    }
  }

  private Path target(String ring, String node) {
    return home.relativize(RingFolder.of(home, ring).node(node).path());
  }
}
