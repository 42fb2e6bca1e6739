package io.countersign.admin.internal.approving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.countersign.admin.internal.signing.ListedFiles;
import io.countersign.admin.internal.signing.SigningList;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Builds one generated tree on two disks that spell its accents differently, the second without the
 * excepted files. A list must mean the same files on both, and an approver must find each of them.
 */
class ListAgreementTest {
  private static final TestRing MADE = TestRing.of(2, 3, 3, 2);
  private static final TestMandates MAKE =
      new TestMandates(MADE, Instant.parse("2030-01-02T03:00:00Z"));
  private static final List<String> FOLDERS =
      List.of("", "x64/", "x64/deep/", "\u00e9t\u00e9/", "a b/", "vendor/", "latest/", ".cache/");
  private static final List<String> NAMES =
      List.of("app", "Caf\u00e9", "Caff", "\ud55c", "a b", "-x", "{a,b}", "[1]", "t\tb", "*", ".h");
  private static final List<String> ENDINGS = List.of(".exe", ".dll", ".txt");

  @TempDir Path folder;

  static IntStream seeds() {
    return IntStream.range(0, 40);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allWhoReadAListMeanTheSameFiles(int seed) throws IOException {
    assumeTrue(System.getProperty("sun.jnu.encoding").equals("UTF-8"));
    Random random = new Random(seed);
    Set<String> tree = new TreeSet<>(Set.of("app.exe", "vendor/lib.so", "\u00e9t\u00e9/a.txt"));
    for (int i = 0; i < 12; i++) {
      tree.add(pick(random, FOLDERS) + pick(random, NAMES) + pick(random, ENDINGS));
    }
    boolean signedPaths = random.nextBoolean();
    ListedFiles asked = build("asked", tree, random);
    tree.removeIf(path -> path.startsWith("vendor/"));
    ListedFiles later = build("later", tree, random);

    List<String> meant = tree.stream().filter(ListAgreementTest::isMeant).toList();
    assertThat(contents(asked)).containsExactlyInAnyOrderElementsOf(meant);
    assertThat(contents(later)).isEqualTo(contents(asked));
    assertThat(asked.unmatched()).isEmpty();

    Mandate batch = batch(asked, signedPaths);
    KeyFacts key =
        KeyFacts.of(MADE.ring().key(TestRing.MAIN).orElseThrow().verificationKey(), Instant.EPOCH);
    for (ListedFiles copies : List.of(asked, later)) {
      assertThat(
              OwnCopies.confirm(
                  MADE.ring(), batch, key, copies.list().from(), Set.of(), /* whole= */ false))
          .hasSameSizeAs(meant);
    }
    assertThat(new CopyPairing(later.list().from()).omittedBy(batch.entries()))
        .containsExactlyInAnyOrderElementsOf(
            tree.stream()
                .filter(path -> !isMeant(path) && !isHidden(path) && !path.startsWith("latest/"))
                .map(path -> path.replace('\t', '?'))
                .toList());
  }

  /** Says in other words what the list in {@link #build} selects. */
  private static boolean isMeant(String path) {
    return !isHidden(path)
        && (path.startsWith("latest/")
            ? path.endsWith(".txt")
            : path.startsWith("\u00e9t\u00e9/") || !path.endsWith(".txt"));
  }

  private static boolean isHidden(String path) {
    return ("/" + path).contains("/.");
  }

  /** Writes each file with its path as content. The directory {@code latest} is a link. */
  private ListedFiles build(String disk, Set<String> tree, Random random) throws IOException {
    Path top = Files.createDirectories(folder.resolve(disk + "/dist"));
    Files.createSymbolicLink(
        top.resolve("latest"), Files.createDirectory(top.resolveSibling("elsewhere")));
    Files.createSymbolicLink(top.resolve("loop"), top);
    Normalizer.Form folders = form(random);
    for (String path : tree) {
      int slash = path.lastIndexOf('/') + 1;
      Path parent = top.resolve(Normalizer.normalize(path.substring(0, slash), folders));
      if (!Files.isDirectory(parent)) {
        Files.createDirectories(parent);
      }
      Files.writeString(
          parent.resolve(Normalizer.normalize(path.substring(slash), form(random))), path);
    }
    String list =
        """
        from = "%s", except = "vendor/**"
        sign = [ { key = main, files = ["{**/*.{exe,dll},latest/*.txt}", "**/*.so", "\u00e9t\u00e9/*"] } ]
        """;
    return ListedFiles.of(
        SigningList.read(
            Files.writeString(
                top.resolveSibling("signing.conf"),
                Normalizer.normalize(list, form(random)).formatted(top))));
  }

  private static List<String> contents(ListedFiles files) throws IOException {
    List<String> all = new ArrayList<>();
    for (ListedFiles.Item item : files.all()) {
      all.add(Files.readString(item.input()));
    }
    return all;
  }

  private static Mandate batch(ListedFiles files, boolean signedPaths) throws IOException {
    List<Batch.Entry> entries = new ArrayList<>();
    for (ListedFiles.Item item : files.all()) {
      Octets bytes = Octets.of(Files.readAllBytes(item.input()));
      String name = PendingRequests.printable(item.input().getFileName().toString());
      Path parent = files.list().from().relativize(item.input()).getParent();
      Map<String, String> where = Map.of("directory", parent == null ? "." : parent.toString());
      String hash = bytes.sha256().hex();
      entries.add(
          new Batch.Entry(
              name,
              "document",
              SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256.label(),
              bytes.length(),
              hash,
              Octets.EMPTY,
              signedPaths ? new FileSubject(name, bytes.length(), hash, "raw", where) : null));
    }
    return MAKE.of(Batch.PURPOSE, Batch.of(entries));
  }

  private static Normalizer.Form form(Random random) {
    return random.nextBoolean() ? Normalizer.Form.NFC : Normalizer.Form.NFD;
  }

  private static String pick(Random random, List<String> all) {
    return all.get(random.nextInt(all.size()));
  }
}
