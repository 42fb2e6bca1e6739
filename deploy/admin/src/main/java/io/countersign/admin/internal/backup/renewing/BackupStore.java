package io.countersign.admin.internal.backup.renewing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.io.FreeSpace;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lists, uploads and downloads backup files in a directory on another host (the "store"), through a
 * command that the operator gives, such as {@code ssh HOST}.
 *
 * <p>There are two kinds of store. A plain one is an ordinary account, which runs the shell
 * commands that this class sends. An append-only one runs only the SSH forced command {@code
 * countersign-store}, so that a thief of the sending host cannot delete files. Neither is trusted,
 * so answers are limited in size, time and form.
 */
public final class BackupStore {
  private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration TRANSFER_TIMEOUT = Duration.ofMinutes(10);
  private static final int MAX_ANSWER_BYTES = 1 << 20;
  private static final int MAX_ERROR_CHARS = 300;
  private static final int BLOCK_BYTES = 1 << 16;
  private static final String HOST = "host=";

  /**
   * Prints lines that identify a host. Cloned hosts share a machine id, so the name goes with it.
   */
  private static final String IDENTITY =
      "echo host=$(uname -n) $(cat /etc/machine-id); sed s/^/boot=/ /proc/sys/kernel/random/boot_id; true";

  /** Prints the host's enabled systemd units, which show if it runs a coordinator. */
  private static final String LIST_UNITS = "ls /etc/systemd/system/multi-user.target.wants; true";

  /**
   * Works at either kind of store. A shell ignores {@code : list} and runs the rest, while the
   * forced command answers {@code list} and ignores the rest.
   */
  private static final String GREETING = ": list; " + IDENTITY + "; " + LIST_UNITS;

  private static final String APPEND_ONLY = "countersign-store 1";

  /** Lists a plain store, with the stat of GNU or of BSD. */
  private static final String STAT =
      "sh -c 'for f in *.backup earlier/*.backup; do if [ -f \"$f\" ]; then stat -c \"%Y %s %n\" -- \"$f\" || stat -f \"%m %z %N\" -- \"$f\" || exit; fi; done'";

  /** Matches a line of a listing: time, size, fingerprint (if append-only) and name. */
  private static final Pattern FILE_LINE =
      Pattern.compile(
          "([0-9]{1,11}|[0-9T:-]{19}Z) ([0-9]{1,15}) (?:([0-9a-f]{64}) )?((?:earlier/)?[A-Za-z0-9-]{1,100}\\.backup)");

  /** Matches the name of a {@link RenewedFile}, and captures its node. */
  private static final Pattern RENEWED_NAME =
      Pattern.compile(
          "(?:earlier/)?([a-z0-9-]{1,32})-[0-9a-f]{8}-(?:[0-9]{8}T[0-9]{9}Z-r[0-9]+|[1-7])\\.backup");

  private static final Pattern USED_LINE = Pattern.compile("used=([0-9]{1,9})");
  private static final int EXIT_FULL = 73;
  private static final int EXIT_SSH = 255;

  /** The ways in which a store fails. */
  enum Trouble {
    FULL,
    UNREACHABLE,
    OTHER;

    /** Returns nothing for a failure that is not the store's. */
    static Optional<Trouble> of(Throwable thrown) {
      return thrown instanceof Failure failure ? Optional.of(failure.trouble) : Optional.empty();
    }
  }

  private static final class Failure extends AdminException {
    private static final long serialVersionUID = 1L;
    private final Trouble trouble;

    Failure(Trouble trouble, String message) {
      super(Reason.LOCAL, message);
      this.trouble = trouble;
    }
  }

  /**
   * A file in the store.
   *
   * @param name safe in a terminal and in a command; it may start with {@code earlier/}
   * @param time its arrival by the store's clock, which a site can forge only in a plain store
   * @param fingerprint as {@link BackupFile#fingerprint}; a plain store gives none
   */
  public record Stored(String name, Instant time, long size, Optional<String> fingerprint) {
    /** Returns the node that a renewed file's name claims. Only its signed header proves that. */
    public Optional<String> node() {
      return Optional.of(RENEWED_NAME.matcher(name))
          .filter(Matcher::matches)
          .map(form -> form.group(1));
    }
  }

  /**
   * The content of a store.
   *
   * @param files oldest first
   * @param percentUsed of the quota that is closest to its limit; 0 for a plain store
   */
  public record Listing(boolean isAppendOnly, List<Stored> files, int percentUsed) {
    List<String> names() {
      return files.stream().map(Stored::name).toList();
    }
  }

  private interface Reader<T> {
    T read(InputStream in) throws IOException;
  }

  private final String via;
  private @Nullable List<String> greeting;

  /**
   * @param via a shell command, which gets the remote command as one further argument
   */
  public BackupStore(String via) {
    this.via = via;
  }

  String via() {
    return via;
  }

  /** Returns true if the store was append-only at the last listing. Asks it if there was none. */
  public boolean isAppendOnly() throws IOException, InterruptedException {
    return (greeting == null ? greet() : greeting).contains(APPEND_ONLY);
  }

  public Listing list() throws IOException, InterruptedException {
    return listing(greet());
  }

  /** Asks the store for its kind and its host, and returns the lines of its answer. */
  private List<String> greet() throws IOException, InterruptedException {
    List<String> answer = lines(GREETING);
    if (answer.stream().noneMatch(line -> line.startsWith(HOST))) {
      throw failure(
          "does not run its argument in a shell: give --via a command like 'ssh USER@HOST'");
    }
    greeting = answer;
    return answer;
  }

  private Listing listing(List<String> answer) throws IOException, InterruptedException {
    boolean appendOnly = answer.contains(APPEND_ONLY);
    List<String> entries = appendOnly ? answer : lines(STAT);
    return new Listing(
        appendOnly,
        entries.stream()
            .map(FILE_LINE::matcher)
            .filter(Matcher::matches)
            .map(this::stored)
            .sorted(Comparator.comparing(Stored::time))
            .toList(),
        answer.stream()
            .map(USED_LINE::matcher)
            .filter(Matcher::matches)
            .mapToInt(used -> Integer.parseInt(used.group(1)))
            .findFirst()
            .orElse(0));
  }

  private Stored stored(Matcher line) {
    String time = line.group(1);
    try {
      return new Stored(
          line.group(4),
          time.endsWith("Z") ? Instant.parse(time) : Instant.ofEpochSecond(Long.parseLong(time)),
          Long.parseLong(line.group(2)),
          Optional.ofNullable(line.group(3)));
    } catch (DateTimeParseException e) {
      throw failure("lists the impossible date " + time + ": check the store");
    }
  }

  /**
   * Lists the store, after checking where it is. It must not be on this host, with which the files
   * would be lost, or on a coordinator's host.
   */
  Listing requireElsewhere(List<String> coordinators) throws IOException, InterruptedException {
    List<String> answer = greet();
    if (!Collections.disjoint(answer, new BackupStore("sh -c").lines(IDENTITY))) {
      throw failure(
          "stays on this host, with which the backups would be lost: give --via another host");
    }
    if (coordinators.stream()
        .anyMatch(name -> answer.contains("countersign@" + name + ".service"))) {
      throw failure(
          "leads to a coordinator's host, where backups must not gather: give --via another host");
    }
    return listing(answer);
  }

  /** Throws if the store is full or cannot be written. */
  void requireRoom(Listing listing) throws IOException, InterruptedException {
    if (!listing.isAppendOnly()) {
      execute("touch .trial && rm .trial || exit " + EXIT_FULL);
    } else if (listing.percentUsed() >= 100) {
      throw failure(Trouble.FULL, "leads to a full store: have its owner make room");
    }
  }

  /** Copies a file to {@code target}, which only its owner can read. A failure leaves no part. */
  public void fetch(Stored file, Path target) throws IOException, InterruptedException {
    Path directory = Objects.requireNonNull(target.toAbsolutePath().getParent());
    if (file.size() > FreeSpace.of(directory)) {
      throw failure(
          "lists %s with %d bytes, which do not fit into %s: make room there"
              .formatted(file.name(), file.size(), directory));
    }
    String command = (isAppendOnly() ? "get " : "cat ./") + file.name();
    Path part = Files.createTempFile(directory, ".fetching", "");
    try (OutputStream out = Files.newOutputStream(part)) {
      long size =
          run(
              command,
              ProcessBuilder.Redirect.PIPE,
              TRANSFER_TIMEOUT,
              in -> copy(in, out, file.size()));
      if (size != file.size()) {
        throw failure("gives only a part of " + file.name() + ": check the store's disk");
      }
      Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(part);
    }
  }

  private static long copy(InputStream in, OutputStream out, long limit) throws IOException {
    long size = 0;
    for (byte[] block = in.readNBytes(BLOCK_BYTES);
        block.length > 0;
        block = in.readNBytes(BLOCK_BYTES)) {
      size += block.length;
      if (size > limit) {
        throw new IOException("the file is longer than listed");
      }
      out.write(block);
    }
    return size;
  }

  /** Returns the SHA-256 of a whole file, which unlike its fingerprint covers the signature. */
  public static String sha256(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      new DigestInputStream(in, digest).transferTo(OutputStream.nullOutputStream());
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime lacks SHA-256", e);
    }
  }

  /**
   * Sends a file and reads it back. It gets its own name only once it is whole.
   *
   * @param temporary its name in a plain store until then
   */
  void put(Path file, String temporary) throws IOException, InterruptedException {
    ProcessBuilder.Redirect content = ProcessBuilder.Redirect.from(file.toFile());
    if (isAppendOnly()) {
      run(
          "put " + file.getFileName() + " " + Files.size(file) + " " + sha256(file),
          content,
          TRANSFER_TIMEOUT,
          BackupStore::text);
      run(
          "get " + file.getFileName(),
          ProcessBuilder.Redirect.PIPE,
          TRANSFER_TIMEOUT,
          in -> requireEqual(file, in));
      return;
    }
    run(
        "umask 077 && cat >" + temporary + " && sync " + temporary + " || exit " + EXIT_FULL,
        content,
        TRANSFER_TIMEOUT,
        BackupStore::text);
    run(
        "cat " + temporary,
        ProcessBuilder.Redirect.PIPE,
        TRANSFER_TIMEOUT,
        in -> requireEqual(file, in));
    execute("mv " + temporary + " " + file.getFileName() + " && sync .");
  }

  void delete(String name) throws IOException, InterruptedException {
    execute("rm -f " + name);
  }

  /** Moves a file into the subdirectory {@code earlier}, where it replaces any of the new name. */
  void putAside(String name, String newName) throws IOException, InterruptedException {
    execute("mkdir -p earlier && mv -f " + name + " earlier/" + newName);
  }

  private static boolean requireEqual(Path file, InputStream remote) throws IOException {
    try (InputStream local = Files.newInputStream(file)) {
      byte[] block;
      do {
        block = local.readNBytes(BLOCK_BYTES);
        if (!Arrays.equals(block, remote.readNBytes(BLOCK_BYTES))) {
          throw new IOException("the file came back changed");
        }
      } while (block.length == BLOCK_BYTES);
      return true;
    }
  }

  private void execute(String command) throws IOException, InterruptedException {
    var _ = lines(command);
  }

  private List<String> lines(String command) throws IOException, InterruptedException {
    return run(command, ProcessBuilder.Redirect.PIPE, ANSWER_TIMEOUT, BackupStore::text)
        .lines()
        .toList();
  }

  private static String text(InputStream in) throws IOException {
    byte[] bytes = in.readNBytes(MAX_ANSWER_BYTES + 1);
    if (bytes.length > MAX_ANSWER_BYTES) {
      throw new IOException("the answer is longer than 1 MiB");
    }
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /**
   * Runs a command at the store, and returns what the reader makes of its output.
   *
   * @throws AdminException if it fails, or takes longer than the limit
   */
  private <T> T run(String command, ProcessBuilder.Redirect input, Duration limit, Reader<T> reader)
      throws IOException, InterruptedException {
    Process child =
        new ProcessBuilder("sh", "-c", via + " \"$1\"", "sh", command).redirectInput(input).start();
    try {
      child.getOutputStream().close();
      FutureTask<String> errors = readInBackground(child.getErrorStream(), BackupStore::text);
      T answer =
          readInBackground(child.getInputStream(), reader).get(limit.toSeconds(), TimeUnit.SECONDS);
      int exit = child.onExit().get(ANSWER_TIMEOUT.toSeconds(), TimeUnit.SECONDS).exitValue();
      if (exit != 0) {
        String stderr =
            errors
                .get(ANSWER_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .replaceAll("[\\p{C}\\s]+", " ")
                .strip();
        throw exitFailure(exit, stderr.substring(Math.max(0, stderr.length() - MAX_ERROR_CHARS)));
      }
      return answer;
    } catch (TimeoutException late) {
      throw failure(
          Trouble.UNREACHABLE, "does not finish in time: check the network and the store");
    } catch (ExecutionException e) {
      throw failure(
          "gives a wrong answer (%s): check the store's disk, and that its shell prints nothing at login"
              .formatted(Causes.of(Objects.requireNonNullElse(e.getCause(), e))));
    } finally {
      child.descendants().forEach(ProcessHandle::destroyForcibly);
      child.toHandle().destroyForcibly();
    }
  }

  private static <T> FutureTask<T> readInBackground(InputStream pipe, Reader<T> reader) {
    FutureTask<T> task =
        new FutureTask<>(() -> {
          try (pipe) {
            return reader.read(pipe);
          }
        });
    DaemonThreads.start("backup-store", task);
    return task;
  }

  private AdminException failure(String what) {
    return failure(Trouble.OTHER, what);
  }

  private AdminException failure(Trouble trouble, String what) {
    return new Failure(trouble, "'" + via + "' " + what);
  }

  private AdminException exitFailure(int exit, String stderr) {
    if (exit == EXIT_FULL) {
      return failure(
          Trouble.FULL,
          "leads to a store that is full or cannot be written (%s): have its owner make room"
              .formatted(stderr));
    }
    return failure(
        exit == EXIT_SSH ? Trouble.UNREACHABLE : Trouble.OTHER,
        "exits with %d (%s): make it work for the user %s, without a question"
            .formatted(exit, stderr, System.getProperty("user.name")));
  }
}
