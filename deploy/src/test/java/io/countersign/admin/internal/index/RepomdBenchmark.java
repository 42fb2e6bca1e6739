package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.SampleRepodata.REPOMD;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Times the check of dnf's index after 20 packages were added. See benchmarks/indexes.sh. */
public final class RepomdBenchmark {
  private static final int ADDED = 20;

  private RepomdBenchmark() {}

  /** Takes {@code write} or {@code time}, a directory, and the number of packages. */
  public static void main(String[] args) throws IOException, GeneralSecurityException {
    Path folder = Path.of(args[1]);
    int count = Integer.parseInt(args[2]);
    if (args[0].equals("write")) {
      PublishedRepository published = repodata(count, ADDED).publish(folder.resolve("server"));
      Files.write(folder.resolve("key"), published.keys().getFirst().getEncoded());
      Path own = folder.resolve("own");
      repodata(count, 0).publish(own);
      for (int i = 0; i < ADDED; i++) {
        Files.write(own.resolve(i + ".rpm"), SampleRepodata.resource("widget.rpm"));
      }
    } else {
      time(folder, count);
    }
  }

  /** Repeats the sample's entries. Only the first few are still those of its package. */
  private static SampleRepodata repodata(int count, int first) {
    SampleRepodata sample = new SampleRepodata();
    String id = SampleRepodata.sha256(SampleRepodata.resource("widget.rpm"));
    for (String type : List.of("primary", "filelists", "other")) {
      String text = sample.text(type);
      int start = text.indexOf("<package ");
      int end = text.lastIndexOf("</");
      StringBuilder all = new StringBuilder(text.substring(0, start));
      for (int i = first; i < count; i++) {
        String entry = text.substring(start, end).replace("widget.rpm", i + ".rpm");
        all.append(
            i < ADDED
                ? entry
                : entry
                    .replace("widget", "widget-" + i)
                    .replace(id, SampleRepodata.sha256(("package " + i).getBytes(UTF_8))));
      }
      sample.with(type, all.append(text, end, text.length()).toString());
    }
    return sample;
  }

  private static void time(Path folder, int count) throws IOException, GeneralSecurityException {
    long start = System.nanoTime();
    PublicKey key =
        KeyFactory.getInstance("RSA")
            .generatePublic(new X509EncodedKeySpec(Files.readAllBytes(folder.resolve("key"))));
    var published =
        new PublishedRepository(new DirectoryFiles(folder.resolve("server")), List.of(key));
    Path own = folder.resolve("own");
    byte[] repomd = Files.readAllBytes(own.resolve(REPOMD));
    IndexResult result =
        new OwnIndexes(own, Clock.systemUTC(), Optional.of(published), OwnIndexes.NONE)
            .follow(REPOMD, repomd, repomd);
    if (result.compared() != ADDED || result.unchanged() != count - ADDED) {
      throw new IllegalStateException(result.toString());
    }
    System.out.printf(
        Locale.ROOT,
        "%d RPMs: %.1f s, and %.1f s of processor time with Java's start, in a heap of %d MiB%n",
        count,
        (System.nanoTime() - start) / 1e9,
        ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis() / 1e3,
        Runtime.getRuntime().maxMemory() >> 20);
  }
}
