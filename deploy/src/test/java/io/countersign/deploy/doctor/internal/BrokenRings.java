package io.countersign.deploy.doctor.internal;

import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.deploy.local.RingFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Copies a healthy, stopped ring, breaks one thing in each copy, and expects doctor to report it.
 * Arguments: the ring's directory and a work directory. Exits with 1 if a defect is missed or the
 * healthy ring is reported as broken.
 */
@SuppressWarnings("AddressSelection") // A literal address has no alternatives.
public final class BrokenRings {
  private final Path sound;
  private final Path work;
  private int found;
  private int missed;

  private BrokenRings(Path sound, Path work) {
    this.sound = sound;
    this.work = work;
  }

  /** Breaks something in a copy of the ring. */
  private interface Breaking {
    void in(RingFolder ring) throws IOException;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    BrokenRings rings = new BrokenRings(Path.of(arguments[0]), Path.of(arguments[1]));
    rings.soundRing();
    rings.configurations();
    rings.keys();
    rings.holdings();
    rings.surroundings();
    System.out.printf(Locale.ROOT, "   %d found, %d missed%n", rings.found, rings.missed);
    System.exit(rings.missed == 0 ? 0 : 1);
  }

  private void soundRing() throws InterruptedException {
    Diagnosis all = Examination.of(new RingFolder(sound), Clock.systemUTC()).diagnosis();
    List<String> wrong =
        all.leaves().filter(d -> d.verdict() == Verdict.WRONG).map(Diagnosis::toString).toList();
    if (!wrong.isEmpty()) {
      System.out.println("   the sound ring is called broken: " + wrong);
      missed++;
    }
  }

  private void configurations() throws IOException {
    node("amber", "no configuration", "is missing", r -> Files.delete(conf(r)));
    node("amber", "not HOCON", "HOCON", r -> edit(conf(r), "device \\{", "device {{{"));
    node(
        "amber",
        "unknown setting",
        "nonsense",
        r -> edit(conf(r), "log = log", "log = log\nnonsense = 1"));
    node(
        "amber",
        "version of the future",
        "version",
        r -> edit(conf(r), "version = 1", "version = 9"));
    node("amber", "written by others", "go-w", r -> mode(conf(r), "rw-rw-rw-"));
    node(
        "amber",
        "another's address",
        "would look for this node",
        r -> edit(conf(r), "port = \\d+", "port = 19"));
    node("amber", "another pin", "pins", r -> edit(conf(r), "sha256 = \"..", "sha256 = \"00"));
    node(
        "amber",
        "unknown name",
        "no party",
        r -> edit(conf(r), "node = \"amber\"", "node = \"granite\""));
    node(
        "coordinator",
        "priority of an unknown key",
        "no key of that name",
        r ->
            edit(
                r.node("coordinator").config(),
                "journal = journal",
                "journal = journal, keys { mian { priority = 5 } }"));
    node("amber", "log is a link", "link", BrokenRings::linkTheLog);
  }

  private void keys() throws IOException {
    node("amber", "key read by others", "600", r -> mode(key(r, "identity.pem"), "rw-r--r--"));
    node("amber", "another's identity", "serial", r -> other(r, "identity.pem"));
    node("amber", "another's agreement key", "is not the one", r -> other(r, "agreement.pem"));
    node("amber", "another's TLS key", "passphrase", r -> other(r, "tls.p12"));
    node("amber", "no TLS passphrase", "is missing", r -> Files.delete(key(r, "tls.passphrase")));
    later("certificate expired", Duration.ofDays(3 * 365), "expired");
    later("clock behind", Duration.ofDays(-30), "set the clock");
  }

  private void holdings() throws IOException {
    node("amber", "another's shares", "passphrase", r -> other(r, "shares.passphrase"));
    node("amber", "a share lost", "is missing", BrokenRings::loseShares);
    node(
        "amber",
        "erased",
        "erased by its guard",
        r -> Files.createFile(device(r).resolve("guard/ERASED")));
    node(
        "amber",
        "log altered",
        "line",
        r -> edit(device(r).resolve("log/log-000001.jsonl"), "\"n\":1", "\"n\":7"));
    node("amber", "log lost", "log", r -> Files.delete(device(r).resolve("log/log-000001.jsonl")));
    node(
        "agents-amber",
        "wrong PIN",
        "PIN",
        r -> write(agents(r).resolve("keys/ada.pin"), "123456789\n"));
    node(
        "agents-amber",
        "card lost",
        "is missing",
        r -> Files.delete(agents(r).resolve("keys/ada.p12")));
    node(
        "coordinator",
        "journal lost",
        "is missing",
        r -> Files.delete(r.node("coordinator").path().resolve("journal/events.journal")));
  }

  private void surroundings() throws IOException, InterruptedException {
    node(
        "amber",
        "given up",
        "given up",
        r -> write(device(r).resolve("run/given-up"), "exit code 65\n"));
    try (ServerSocket taken = listenAsAmber()) {
      node("amber", "address taken by " + taken.getLocalPort(), "cannot be used", r -> {});
    }
    ring("coordinator not reached", "cannot be reached", Verdict.AWAY, r -> {});
    ring("nothing runs", "nothing of this ring runs", Verdict.NOTE, r -> {});
    ring(
        "client's address",
        "cannot be reached",
        Verdict.AWAY,
        r -> edit(r.clientConfig(), "port = \\d+", "port = 9"));
    ring(
        "requester's key lost",
        "is missing",
        Verdict.WRONG,
        r -> Files.delete(r.client().resolve("keys/identity.pem")));
    ring("no ring", "is missing", Verdict.WRONG, r -> delete(r.path()));
    ring(
        "ceremony not finished",
        "is not finished",
        Verdict.WRONG,
        r -> Files.move(r.path(), r.ceremony()));
  }

  private void node(String node, String what, String wanted, Breaking breaking) throws IOException {
    RingFolder ring = copy();
    breaking.in(ring);
    judge(
        what,
        wanted,
        Verdict.WRONG,
        NodeCheck.of(ring.node(node), RequesterCheck.knownRecords(ring), Clock.systemUTC()));
  }

  private void later(String what, Duration by, String wanted) throws IOException {
    Clock clock = Clock.offset(Clock.systemUTC(), by);
    judge(
        what,
        wanted,
        Verdict.WRONG,
        NodeCheck.of(copy().node("amber"), VerifiedRecords.OWN, clock));
  }

  private void ring(String what, String wanted, Verdict verdict, Breaking breaking)
      throws IOException, InterruptedException {
    RingFolder ring = copy();
    breaking.in(ring);
    judge(what, wanted, verdict, Examination.of(ring, Clock.systemUTC()).diagnosis());
  }

  /** Expects a finding with this text and verdict. */
  private void judge(String what, String wanted, Verdict verdict, Diagnosis all) {
    List<Diagnosis> bad = all.leaves().filter(d -> d.verdict() != Verdict.GOOD).toList();
    boolean named = bad.stream().anyMatch(d -> d.verdict() == verdict && d.text().contains(wanted));
    if (named) {
      found++;
      Diagnosis first =
          bad.stream().filter(d -> d.text().contains(wanted)).findFirst().orElseThrow();
      System.out.printf(Locale.ROOT, "   %s: %s%n", what, first.text());
    } else {
      missed++;
      System.out.printf(Locale.ROOT, "   MISSED %s, want '%s': %s%n", what, wanted, bad);
    }
  }

  private RingFolder copy() throws IOException {
    Path rings = work.resolve("rings");
    if (Files.exists(rings)) {
      delete(rings);
    }
    Path target = rings.resolve(sound.getFileName());
    Files.createDirectories(rings);
    try (Stream<Path> all = Files.walk(sound)) {
      for (Path from : (Iterable<Path>) all::iterator) {
        Path to = target.resolve(sound.relativize(from).toString());
        Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES, LinkOption.NOFOLLOW_LINKS);
      }
    }
    return new RingFolder(target);
  }

  private ServerSocket listenAsAmber() throws IOException {
    Matcher listen =
        Pattern.compile("listen \\{ host = \"127.0.0.1\", port = (\\d+)")
            .matcher(Files.readString(sound.resolve("nodes/amber/node.conf")));
    if (!listen.find()) {
      throw new IllegalStateException("amber's node.conf says nowhere to listen");
    }
    return new ServerSocket(
        Integer.parseInt(listen.group(1)), 1, InetAddress.getByName("127.0.0.1"));
  }

  private static Path device(RingFolder ring) {
    return ring.node("amber").path();
  }

  private static Path agents(RingFolder ring) {
    return ring.node("agents-amber").path();
  }

  private static Path conf(RingFolder ring) {
    return ring.node("amber").config();
  }

  private static Path key(RingFolder ring, String file) {
    return ring.node("amber").keys().resolve(file);
  }

  /** Replaces a file with the same file of the other device. */
  private static void other(RingFolder ring, String file) throws IOException {
    Path others = ring.node("basalt").keys().resolve(file);
    Files.copy(others, key(ring, file), StandardCopyOption.REPLACE_EXISTING);
  }

  private static void loseShares(RingFolder ring) throws IOException {
    try (Stream<Path> shares = Files.list(device(ring).resolve("shares"))) {
      // The last row of a share, which is not the one that the passphrase is tried on.
      Files.delete(shares.max(Comparator.naturalOrder()).orElseThrow());
    }
  }

  private static void linkTheLog(RingFolder ring) throws IOException {
    Path log = device(ring).resolve("log");
    Files.move(log, log.resolveSibling("elsewhere"));
    Files.createSymbolicLink(log, Path.of("elsewhere"));
  }

  private static void edit(Path file, String pattern, String replacement) throws IOException {
    String before = Files.readString(file);
    String after = before.replaceFirst(pattern, Matcher.quoteReplacement(replacement));
    if (before.equals(after)) {
      throw new IllegalStateException(file + " has no " + pattern);
    }
    Files.writeString(file, after);
  }

  private static void write(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  private static void mode(Path file, String mode) throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder, new FileVisitOption[0])) {
      all.sorted(java.util.Comparator.reverseOrder())
          .forEach(path -> {
            try {
              Files.delete(path);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    }
  }
}
