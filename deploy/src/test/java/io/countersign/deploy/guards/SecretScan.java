package io.countersign.deploy.guards;

import io.countersign.deploy.guards.DeviceSecrets.Kind;
import io.countersign.deploy.guards.DeviceSecrets.Secret;
import io.countersign.deploy.guards.SecretSearch.What;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Searches heap dumps, core files and directories for a device's secrets in every {@link
 * SecretForm}. Reports what was found and where, but never prints a secret.
 *
 * <ul>
 *   <li>{@code SecretScan COPY plant FILE} writes every secret in every form, and must find each.
 *   <li>{@code SecretScan COPY none KIND,KIND PATH...} fails if a secret of these kinds is found.
 *   <li>{@code SecretScan COPY some KIND,KIND PATH...} fails unless a secret of each kind is found.
 * </ul>
 *
 * <p>COPY is a copy of the device's directory taken before anything was destroyed. The kinds are
 * those of {@link Kind}. For a server-held key, {@code --held CARD PIN_FILE NODE_DIRECTORY} takes
 * the place of COPY.
 */
public final class SecretScan {
  private final List<Secret> secrets;
  private final SecretSearch search;
  private final Set<Kind> found = EnumSet.noneOf(Kind.class);
  private int files;
  private long octets;

  private SecretScan(List<Secret> secrets) {
    this.secrets = secrets;
    this.search = new SecretSearch(secrets);
  }

  public static void main(String[] args) throws IOException, GeneralSecurityException {
    boolean held = args[0].equals("--held");
    SecretScan scan =
        new SecretScan(
            held
                ? HeldSecrets.of(Path.of(args[1]), Path.of(args[2]), Path.of(args[3]))
                : DeviceSecrets.of(Path.of(args[0])));
    int mode = held ? 4 : 1;
    boolean good =
        switch (args[mode]) {
          case "plant" -> scan.plant(Path.of(args[mode + 1]));
          case "none", "some" ->
              scan.look(
                  args[mode], args[mode + 1], Arrays.copyOfRange(args, mode + 2, args.length));
          default -> throw new IllegalArgumentException("plant, none or some, got " + args[mode]);
        };
    System.exit(good ? 0 : 1);
  }

  /** Runs the positive control: a scan that misses planted secrets proves nothing. */
  private boolean plant(Path file) throws IOException {
    Set<What> planted = PlantedSecrets.write(file, secrets);
    Set<What> seen;
    try (InputStream in = Files.newInputStream(file)) {
      seen = search.find(in).keySet();
    }
    boolean all = true;
    for (What what : planted) {
      if (!seen.contains(what)) {
        System.out.println("   FAILED: planted and not found: " + what);
        all = false;
      }
    }
    System.out.printf(
        "   %d secrets, each planted in %d ways: %s%n",
        secrets.size(), planted.size() / secrets.size(), all ? "all found" : "not all found");
    return all;
  }

  private boolean look(String mode, String kinds, String... targets) throws IOException {
    Set<Kind> wanted = EnumSet.noneOf(Kind.class);
    Arrays.stream(kinds.split(",", -1)).map(Kind::valueOf).forEach(wanted::add);
    long start = System.nanoTime();
    for (String target : targets) {
      scanAll(Path.of(target));
    }
    System.out.printf(
        "   looked for %d secrets (%d pieces) in %d files, %d MB, %d ms; found: %s%n",
        secrets.size(),
        search.pieces(),
        files,
        octets / 1_000_000,
        (System.nanoTime() - start) / 1_000_000,
        found.isEmpty() ? "none" : found);
    return mode.equals("some")
        ? found.containsAll(wanted)
        : wanted.stream().noneMatch(found::contains);
  }

  private void scanAll(Path path) throws IOException {
    BasicFileAttributes kind =
        Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (kind.isRegularFile()) {
      scan(path);
    } else if (kind.isDirectory()) {
      List<Path> entries;
      try (Stream<Path> inside = Files.list(path)) {
        entries = inside.sorted().toList();
      }
      for (Path entry : entries) {
        try {
          scanAll(entry);
        } catch (NoSuchFileException renamed) {
          // Running nodes write temporary files, and rename them.
        }
      }
    }
  }

  private void scan(Path file) throws IOException {
    files++;
    octets += Files.size(file);
    CoreRegions regions = CoreRegions.of(file);
    Map<What, List<Long>> all;
    try (InputStream in = Files.newInputStream(file)) {
      all = search.find(in);
    }
    all.forEach((what, places) -> {
      found.add(what.secret().kind());
      System.out.printf(
          "   found %s: %d pieces in %s%s, first at %s%n",
          what,
          places.size(),
          file.getFileName(),
          regions.distinct(places),
          regions.place(places.get(0)));
    });
  }
}
