package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.AptRepository.PACKAGES;
import static io.countersign.admin.internal.index.AptRepository.RELEASE;
import static io.countersign.admin.internal.index.AptRepository.bytes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Times the check of an apt index in which 20 packages have changed. See benchmarks/indexes.sh. */
public final class IndexBenchmark {
  private static final int CHANGED = 20;

  private IndexBenchmark() {}

  /** Takes {@code write} or {@code time}, a directory, and the number of packages. */
  public static void main(String[] args) throws IOException, GeneralSecurityException {
    Path folder = Path.of(args[1]);
    int count = Integer.parseInt(args[2]);
    if (args[0].equals("write")) {
      write(folder, count);
    } else {
      time(folder, count);
    }
  }

  private static void write(Path folder, int count) throws IOException {
    AptRepository server = new AptRepository(folder.resolve("server"));
    AptRepository own = new AptRepository(folder.resolve("own"));
    Random random = new Random(1);
    List<String> words =
        Stream.generate(() -> Integer.toString(random.nextInt(1 << 30), 36)).limit(500).toList();
    StringBuilder before = new StringBuilder();
    StringBuilder after = new StringBuilder();
    for (int i = 0; i < count; i++) {
      String name = some(words, random, 2, "-") + i;
      String control =
          """
          Package: %s
          Version: 1.0-1
          Installed-Size: %d
          Maintainer: Example Maintainers <maintainers@lists.example.org>
          Architecture: amd64
          Depends: libc6 (>= 2.36), lib%s
          Description: %s
          Homepage: https://example.org/projects/%1$s
          Tag: implemented-in::c, interface::commandline, role::program
          Section: utils
          Priority: optional
          """
              .formatted(
                  name,
                  random.nextInt(99_999),
                  some(words, random, 9, " (>= 1.2), lib"),
                  some(words, random, 14, " "));
      String path = "pool/main/%s/%1$s_1.0-1_amd64.deb".formatted(name);
      String entry = AptRepository.entry(control, path, bytes(control));
      before.append(entry);
      after.append(
          i % (count / CHANGED) == 0
              ? own.add(path.replace("1.0", "1.1"), control.replace("1.0-1", "1.1-1"), ".xz")
              : entry);
    }
    PublishedRepository published =
        server.publish(server.list(PACKAGES, before.toString(), "", ".gz", ".xz").release());
    Files.write(folder.resolve("key"), published.keys().getFirst().getEncoded());
    own.write(RELEASE, bytes(own.list(PACKAGES, after.toString(), "", ".gz", ".xz").release()));
  }

  private static String some(List<String> words, Random random, int count, String between) {
    return random
        .ints(count, 0, words.size())
        .mapToObj(words::get)
        .collect(Collectors.joining(between));
  }

  private static void time(Path folder, int count) throws IOException, GeneralSecurityException {
    long start = System.nanoTime();
    PublicKey key =
        KeyFactory.getInstance("RSA")
            .generatePublic(new X509EncodedKeySpec(Files.readAllBytes(folder.resolve("key"))));
    AptRepository own = new AptRepository(folder.resolve("own"));
    byte[] release = Files.readAllBytes(own.root.resolve(RELEASE));
    PublishedRepository published =
        new PublishedRepository(new DirectoryFiles(folder.resolve("server")), List.of(key));
    IndexResult result = own.check(Optional.of(published)).follow(RELEASE, release, release);
    if (result.unchanged() != count - CHANGED || result.changes().orElseThrow().size() != CHANGED) {
      throw new IllegalStateException(result.toString());
    }
    System.out.printf(
        Locale.ROOT,
        "%d packages: %.1f s, and %.1f s of processor time with Java's start, in a heap of %d MiB%n",
        count,
        (System.nanoTime() - start) / 1e9,
        ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis() / 1e3,
        Runtime.getRuntime().maxMemory() >> 20);
  }
}
