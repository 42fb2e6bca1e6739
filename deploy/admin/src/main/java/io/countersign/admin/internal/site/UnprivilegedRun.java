package io.countersign.admin.internal.site;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.internal.LentFiles;
import io.countersign.deploy.local.internal.PipedProcess;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.protocol.internal.text.Causes;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** One command of root's, run as the owner of the nodes, with the files that it names. */
public final class UnprivilegedRun implements Closeable {
  /** What a command does with a path. */
  public enum Use {
    READ,
    /** Copied only to memory. */
    SECRET,
    WRITE,
    /** Stored or watched, so that a copy would not do. */
    KEEP
  }

  /**
   * Runs a process, shows its output without the prefix {@code hidden}, and returns its exit code.
   */
  public interface Launcher {
    int run(List<String> command, Path directory, Map<String, String> environment, String hidden)
        throws IOException, InterruptedException;
  }

  private static final Pattern PASSED_ON =
      Pattern.compile(
          "LANG|LC_[A-Z]+|TZ|TERM|PATH|NO_COLOR|CREDENTIALS_DIRECTORY|COUNTERSIGN_.*|(?i:.*_proxy)");
  private static final int HEAP_MIB = 512;

  private final SystemPlace place;
  private final Path here = Path.of("").toAbsolutePath();
  private final CallerFiles files = new CallerFiles(Path.of("/var/tmp"));
  private final LentFiles secrets;
  private final Map<String, String> environment = new HashMap<>();
  private volatile boolean undelivered;

  public UnprivilegedRun(SystemPlace place) throws IOException {
    this.place = place;
    secrets = new LentFiles(place.user());
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  /** Sets a variable for the command. */
  public void export(String name, String value) {
    environment.put(name, value);
  }

  /** Returns the path by which the command reaches a file of the caller. */
  public String lend(String word, Use use) throws IOException, InterruptedException {
    Path path = here.resolve(word).normalize();
    if (use == Use.KEEP || isUsers(path)) {
      return path.toString();
    }
    boolean special = Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path);
    if (use != Use.WRITE && (special || path.startsWith("/dev"))) {
      return secrets.copy(path).toString();
    }
    boolean absolute = Path.of(word).isAbsolute();
    if (special || (absolute && isOpen(path, use))) {
      return path.toString();
    }
    if (use == Use.SECRET && Files.isRegularFile(path)) {
      return secrets.copy(path).toString();
    }
    Path copy = use == Use.WRITE || !Files.exists(path) ? files.output(path) : files.input(path);
    return absolute || isUsers(here) ? copy.toString() : word;
  }

  /** Root opens nothing below a directory in which the user could have put a link. */
  private boolean isUsers(Path path) throws IOException {
    for (Path one = path; one != null; one = one.getParent()) {
      if (Files.exists(one, LinkOption.NOFOLLOW_LINKS)
          && (Files.getOwner(one, LinkOption.NOFOLLOW_LINKS).getName().equals(place.user())
              || (Files.exists(one) && Files.getOwner(one).getName().equals(place.user())))) {
        return true;
      }
    }
    return false;
  }

  private boolean isOpen(Path path, Use use) throws IOException, InterruptedException {
    List<String> test = List.of("test", use == Use.WRITE ? "-w" : "-r", path.toString());
    return PipedProcess.run(
            place.asUser("root", Map.of(), test).orElseThrow(),
            InputStream.nullInputStream(),
            line -> {},
            line -> {})
        == 0;
  }

  /** Runs {@code countersign} to its end, delivers what it wrote, and returns its exit code. */
  public int run(List<String> arguments, Launcher launcher)
      throws IOException, InterruptedException {
    for (Map.Entry<String, String> one : System.getenv().entrySet()) {
      String name = one.getKey();
      String value = one.getValue();
      if (PASSED_ON.matcher(name).matches()) {
        boolean file =
            name.matches(".*_(FILE|CARD|CONNECTION)")
                && !value.isEmpty()
                && Files.exists(Path.of(value));
        environment.putIfAbsent(
            name, file ? lend(value, name.endsWith("CARD") ? Use.WRITE : Use.SECRET) : value);
      }
    }
    export("HOME", place.home().toString());
    export("COUNTERSIGN_HOME", place.home().toString());
    Path directory = isUsers(here) ? here : files.folder(here);
    // Commands write these without being given their names, and decide whether to replace them.
    try (var earlier = Files.newDirectoryStream(here, "{*.join,*.welcome,restore.request}")) {
      for (Path file : earlier) {
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && !isUsers(file)) {
          files.output(file);
        }
      }
    }
    files.handTo(user(place.user()));
    List<String> command = new ArrayList<>(place.dropping());
    command.add("--");
    command.addAll(JavaCommand.brief(HEAP_MIB, arguments));
    int exit = launcher.run(command, directory, environment, files.prefix());
    deliver(arguments.contains("--force"));
    return exit;
  }

  private void deliver(boolean force) {
    String cause;
    try {
      List<Path> refused =
          files.collect(user(System.getenv().getOrDefault("SUDO_USER", "root")), force);
      if (refused.isEmpty()) {
        return;
      }
      cause = refused + " exist already, or are not ordinary results";
    } catch (IOException e) {
      cause = Causes.of(e);
    }
    undelivered = true;
    throw new AdminException(
        Reason.LOCAL,
        "the command has run, but not all its files were written (%s): take them from %s, and delete that"
            .formatted(cause, files.prefix()));
  }

  private UserPrincipal user(String name) throws IOException {
    return here.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(name);
  }

  @Override
  public void close() {
    try {
      secrets.close();
      if (!undelivered) {
        files.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
