package io.countersign.deploy.ring;

import static io.countersign.deploy.ring.SampleRelease.FIRST;
import static io.countersign.deploy.ring.SampleRelease.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.signing.ListedFiles;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code verify --list} calls a release whole only if every published byte is accounted for. */
class WholeReleaseIT {
  private static final int TRIALS = 20;
  private static final List<String> NEW_NAMES =
      List.of("setup.exe", ".hidden", "x64/app.tar", "arm/app.tar", "repodata/a", "a/b", "ci.log");

  private static ServedRing ring;
  private static SampleRelease release;
  private static SortedMap<String, Octets> honest;

  @BeforeAll
  static void sign(@TempDir Path home, @TempDir Path folder) throws Exception {
    ring = new ServedRing(home, api -> api);
    release = new SampleRelease(ring, folder);
    honest = release.snapshot();
  }

  @AfterAll
  static void end() {
    ring.close();
  }

  @BeforeEach
  void restore() throws IOException {
    release.restore(honest);
  }

  /** Returns why a list is not whole, or nothing. */
  private static String verdict(String list, String... demands) throws IOException {
    try {
      return release.verify(list, demands).failure().map(Exception::getMessage).orElse("");
    } catch (AdminException noVerdict) {
      return String.valueOf(noVerdict.getMessage());
    }
  }

  /** Its checksums would reveal a change that the first round's check has missed. */
  private static void removeSecondRound() throws IOException {
    for (String name : honest.keySet()) {
      if (name.matches("signed/(SHA256SUMS|repodata).*")) {
        Files.delete(release.path(name));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aChangedReleaseIsWholeOnlyIfAllOfItWasApproved(int seed) throws Exception {
    Random random = new Random(seed);
    for (int trial = 0; trial < TRIALS; trial++) {
      restore();
      boolean bothRounds = random.nextBoolean();
      if (!bothRounds) {
        removeSecondRound();
      }
      String list = bothRounds && random.nextBoolean() ? SECOND : FIRST;
      List<ListedFiles.Item> needed = release.files(list).all();
      List<String> changes = new ArrayList<>(List.of(hideOrChange(random)));
      if (random.nextInt(4) == 0) {
        changes.add(change(random));
      }
      if (!isApproved(needed)) {
        assertThat(verdict(list)).as("%s in trial %s: %s", list, trial, changes).isNotEmpty();
      } else if (release.snapshot().entrySet().containsAll(honest.entrySet())) {
        assertThat(verdict(list)).as("%s in trial %s: %s", list, trial, changes).isEmpty();
      }
    }
  }

  static IntStream moreSeeds() {
    return IntStream.range(4, 24);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("moreSeeds")
  void soItIsWithMoreSeeds(int seed) throws Exception {
    aChangedReleaseIsWholeOnlyIfAllOfItWasApproved(seed);
  }

  /** The oracle, which knows the honest release and reads no format. */
  private static boolean isApproved(List<ListedFiles.Item> needed) throws IOException {
    Map<String, Octets> allowed = new HashMap<>(honest);
    for (String copy : List.of("x64/app.tar", "arm/app.tar")) {
      allowed.put("signed/" + copy, honest.get("dist/" + copy));
    }
    SortedMap<String, Octets> now = release.snapshot();
    return now.keySet().stream()
            .filter(name -> name.startsWith("signed/") && !name.endsWith(".log"))
            .allMatch(name -> Objects.equals(now.get(name), allowed.get(name)))
        && needed.stream()
            .flatMap(item -> List.of(item.input(), item.result()).stream())
            .map(file -> release.path("").relativize(file).toString())
            .allMatch(name -> Objects.equals(now.get(name), honest.get(name)));
  }

  private static String hideOrChange(Random random) throws Exception {
    if (random.nextInt(4) > 0) {
      return change(random);
    }
    HidingPlace place = pick(List.of(HidingPlace.values()), random);
    place.use(release);
    return place.name();
  }

  private static String change(Random random) throws IOException {
    List<String> names =
        release.snapshot().entrySet().stream()
            .filter(
                file -> file.getKey().matches("(dist|signed)/.*") && file.getValue().length() > 0)
            .map(Map.Entry::getKey)
            .toList();
    String name = pick(names, random);
    String other = pick(names, random);
    String added = "signed/" + pick(NEW_NAMES, random);
    byte[] bytes = release.read(name);
    // Formats keep their unsigned parts near the start and the end.
    int near = random.nextInt(Math.min(bytes.length, 1 << random.nextInt(16)));
    int at = random.nextBoolean() ? near : bytes.length - 1 - near;
    int kind = random.nextInt(10);
    switch (kind) {
      case 0 -> Files.delete(release.path(name));
      case 1 -> release.write(added, bytes);
      case 2 -> release.write("signed/x64/app.tar", release.read(name));
      case 3 -> {
        release.write(name, release.read(other));
        release.write(other, bytes);
      }
      case 4 -> {
        Path elsewhere = Files.write(release.path("elsewhere"), bytes);
        Path link = release.path(name.startsWith("signed/") ? name : "signed/link");
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, elsewhere);
      }
      case 5 -> release.write(name, Arrays.copyOf(bytes, at));
      case 6 ->
          release.write(
              name,
              HidingPlace.inserted(
                  bytes, at + 1, pick(List.of(" ", "\n", "\0".repeat(8)), random).getBytes(UTF_8)));
      default -> release.write(name, HidingPlace.flipped(bytes, at));
    }
    return "change %d of %s at %d (%s, %s)".formatted(kind, name, at, other, added);
  }

  private static <T> T pick(List<T> all, Random random) {
    return all.get(random.nextInt(all.size()));
  }

  @ParameterizedTest
  @EnumSource
  void aGoodSignatureDoesNotExcuseHiddenBytes(HidingPlace place) throws Exception {
    removeSecondRound();
    place.use(release);
    assertThat(verdict(FIRST)).contains(place.file, "bytes that nobody approved");
  }

  @Test
  void eitherRoundAccountsForTheOtherAndForCopiesAndExceptions() throws IOException {
    release.write("signed/x64/app.tar", release.read("dist/x64/app.tar"));
    release.write("signed/ci.log", new byte[1]);
    assertThat(verdict(FIRST)).isEmpty();
    assertThat(verdict(SECOND)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {FIRST, SECOND})
  void neitherARulesExceptionNorAListedDigestAdmitsAnotherFile(String list) throws IOException {
    release.write("signed/setup.exe", release.read("signed/app.exe"));
    assertThat(verdict(list)).contains("does not cover", "setup.exe");
  }

  @Test
  void anIndexVouchesForADigestOnlyAtItsOwnPath() throws Exception {

    StringBuilder packages = new StringBuilder();
    for (String name : List.of("a", "b")) {
      release.write("signed/pool/" + name + ".deb", name.getBytes(UTF_8));
      packages.append(
          "Package: %1$s%nFilename: pool/%1$s.deb%nSHA256: %2$s%n%n"
              .formatted(name, Octets.of(name.getBytes(UTF_8)).sha256().hex()));
    }
    release.write("signed/Packages", packages.toString().getBytes(UTF_8));
    String line = Octets.of(release.read("signed/Packages")).sha256().hex() + "  Packages\n";
    String own = "0".repeat(64) + "  SHA256SUMS\n";
    release.write("signed/SHA256SUMS", (line + own).getBytes(UTF_8));
    release.sign(SECOND);
    assertThat(verdict(FIRST)).isEmpty();

    release.write("signed/pool/a.deb", "b".getBytes(UTF_8));
    release.write("signed/other/b.deb", "b".getBytes(UTF_8));
    assertThat(verdict(FIRST)).contains("does not cover", "pool/a.deb", "other/b.deb");
  }

  @Test
  void aListOfAnotherHashIsNotTakenForAStaleOne() throws Exception {
    release.write("signed/B2SUMS", ("0".repeat(128) + "  app.exe\n").getBytes(UTF_8));
    release.writeList(
        SECOND,
        new String(release.read(SECOND), UTF_8).replace("SHA256SUMS", "SHA256SUMS, B2SUMS"));
    release.sign(SECOND);

    assertThat(verdict(SECOND)).isEmpty();
  }

  @Test
  void aSecondListOfOneRoundAdmitsNoCopies() throws IOException {
    String second = new String(release.read(SECOND), UTF_8);
    release.write("later.conf", second.replaceFirst("(to = \"[^\"]*)", "$1/x").getBytes(UTF_8));
    for (String name : honest.keySet()) {
      if (name.matches("signed/(SHA256SUMS|repodata/repomd.xml).asc")) {
        release.write(name.replace("signed/", "signed/x/"), release.read(name));
      }
    }

    assertThat(verdict(FIRST)).contains("does not cover", "signed/x/SHA256SUMS.asc");
  }

  @Test
  void aLinkedDirectoryIsRefused() throws IOException {
    Files.move(release.path("signed/arm"), release.path("elsewhere"));
    Files.createSymbolicLink(release.path("signed/arm"), release.path("elsewhere"));
    assertThat(verdict(FIRST)).contains("link or special file", "signed/arm");
  }

  @Test
  void signedIndexesOfTheUnsignedFilesAreRefused() throws Exception {
    release.writeIndexes("dist");
    release.sign(SECOND);
    for (String list : List.of(FIRST, SECOND)) {
      assertThat(verdict(list))
          .contains("SHA256SUMS has other checksums", "primary.xml.gz has other checksums");
    }
  }

  @Test
  void aListOfAnotherReleaseExplainsNothing() throws Exception {
    String second = new String(release.read(SECOND), UTF_8);
    release.writeList(SECOND, second.replaceFirst(", after = .*", ""));
    release.sign(SECOND);
    release.writeList(SECOND, second);
    assertThat(verdict(FIRST)).contains("does not cover", "signed for another release");
  }

  @Test
  void aLaterListExceptsNothingForAnEarlierOne() throws IOException {
    release.writeList(SECOND, new String(release.read(SECOND), UTF_8) + "except = setup.exe");
    release.write("signed/setup.exe", new byte[1]);
    assertThat(verdict(SECOND)).isEmpty();
    assertThat(verdict(FIRST)).contains("does not cover", "setup.exe");
  }

  @Test
  void aTimeStampIsThereExactlyIfItsRuleAsksForOne() throws IOException {
    String list = new String(release.read(FIRST), UTF_8);
    release.writeList(FIRST, list.replaceFirst(", timestamp-url = \"[^\"]*\"", ""));
    assertThat(verdict(FIRST)).contains("app.jar has a time stamp");
    assertThat(verdict(SECOND)).contains("app.jar has a time stamp");
    release.writeList(
        FIRST, list.replace("pem = true", "pem = true, timestamp-url = \"http://a\""));
    assertThat(verdict(FIRST)).contains("app.tar.p7s has no time stamp");
  }

  @Test
  void aReleaseOutlastsTheRenewalAndTheLossOfItsCertificate() throws Exception {
    // Only a signature without attributes needs the certificate's file.
    String renewed =
        SampleRelease.pem(
                SampleRelease.certificate(
                    "Renewed signer", release.signerKey(), KeyPurposeId.id_kp_codeSigning))
            + SampleRelease.pem(SampleRelease.root());
    release.write("chain.pem", renewed.getBytes(UTF_8));
    assertThat(failedFiles()).containsExactly("app.tar.bare");
    Files.delete(release.path("chain.pem"));
    assertThat(failedFiles()).containsExactly("app.tar.bare");
    HidingPlace.CMS_CERTIFICATE.use(release);
    assertThat(failedFiles()).containsExactly("app.tar.bare", "app.tar.p7s");
  }

  private static List<String> failedFiles() throws IOException {
    return release.verify(FIRST).files().stream()
        .filter(file -> file.verdict().failure().isPresent())
        .map(file -> String.valueOf(file.item().result().getFileName()))
        .toList();
  }

  @Test
  void armorThatWasWrittenOnWindowsIsWhole() throws IOException {
    String name = "signed/x64/app.tar.asc";
    release.write(
        name, new String(release.read(name), UTF_8).replace("\n", "\r\n").getBytes(UTF_8));
    assertThat(verdict(FIRST)).isEmpty();
  }
}
