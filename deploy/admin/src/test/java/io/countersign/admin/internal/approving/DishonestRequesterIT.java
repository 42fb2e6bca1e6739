package io.countersign.admin.internal.approving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.admin.AdminException;
import io.countersign.admin.internal.approving.DishonestRequester.Attempt;
import io.countersign.admin.internal.approving.DishonestRequester.Truth;
import io.countersign.agent.internal.Builds;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.formats.Formats;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.deploy.node.internal.rebuilder.BuildFolder;
import io.countersign.deploy.node.internal.rebuilder.BuildIndexes;
import io.countersign.deploy.node.internal.rebuilder.RebuilderFile;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.evidence.internal.quorum.Comparison;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.documents.CopyComparison;
import io.countersign.sheets.internal.documents.MandateReview;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Faces the terminal's checks and a rebuilder with every attempt of the {@link DishonestRequester}.
 */
class DishonestRequesterIT {
  private static final Path FROZEN = Path.of("../acceptance/web/dishonest-vectors.json.gz");
  private static final long SEED = 1;
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final TestMandates MAKE = new TestMandates(MADE, DishonestRequester.NOW);
  private static final byte[] SECRET = new byte[32];
  private static final SigningKey RSA = key(LocalSigner.MAIN.key().publicKey());
  private static final SigningKey EDWARDS = key(new Ed25519PrivateKeyParameters(SECRET));
  private static final List<Attempt> ALL = new ArrayList<>();

  @FunctionalInterface
  private interface Check {
    boolean holds(Attempt attempt) throws IOException;
  }

  @BeforeAll
  static void generate(@TempDir Path folder) throws IOException {
    for (SigningKey key : List.of(RSA, EDWARDS)) {
      ALL.addAll(new DishonestRequester(folder, key, SEED).attempts());
    }
  }

  @Test
  void everyFormatThatSignsFilesIsTried() {
    assertThat(
            Formats.all().stream()
                .map(SignatureFormat::name)
                .filter(name -> ALL.stream().noneMatch(one -> one.format().equals(name))))
        .as("formats that take none of the sample files")
        .containsExactly("timestamp");
    assertThat(ALL)
        .extracting(Attempt::label)
        .contains("raw, RSA: honest bytes", "cms, RSA: chosen trailer");
  }

  @Test
  void aCopyMatchesOnlyWhatAnHonestClientSigns() throws IOException {
    forAll(one -> isRight(one, compare(one).verdict() == CopyComparison.Verdict.MATCHES));
  }

  @Test
  void aBatchPassesOnlyIfItsCopiesMatch() throws IOException {
    forAll(one -> isRight(one, passes(one, one.copy().resolveSibling(""))));
  }

  @Test
  void anEntryWithoutACopyPassesOnlyIfTheSheetShowsWhatWasAdded(@TempDir Path empty)
      throws IOException {
    forAll(one ->
        !one.label().contains("another file's bytes")
            || !passes(one, empty)
            || sheetAfterTwentyMatches(one).contains(DishonestRequester.PAYLOAD.strip()));
  }

  @Test
  void aRebuilderConfirmsOnlyWhatAnHonestClientSigns(@TempDir Path node) throws IOException {
    forAll(one -> {
      Files.writeString(
          node.resolve(RebuilderFile.NAME),
          new RebuilderFile(one.copy().resolveSibling(""), Optional.empty()).text());
      List<Builds.Wanted> files =
          List.of(new Builds.Wanted(one.request(TestRing.MAIN), one.content()));
      boolean matches =
          new BuildFolder(node, BuildIndexes.installed())
                  .compare(
                      new Builds.Question(
                          "bot",
                          Octets.EMPTY,
                          keyOf(one).publicKey(),
                          Instant.EPOCH,
                          files,
                          DishonestRequester.NOW))
                  .state()
              == Builds.State.MATCHES;
      return isRight(one, matches) || (!matches && one.bytes().subject().isEmpty());
    });
  }

  @Test
  void aTrustedCommentMatchesOnlyAsOneConfirmedLineOfText() throws IOException {
    Attempt first =
        ALL.stream().filter(one -> one.format().equals("minisign")).findFirst().orElseThrow();
    for (String tail : List.of("", DishonestRequester.PAYLOAD)) {
      byte[] bytes = (" ".repeat(64) + "timestamp:1" + tail).getBytes(StandardCharsets.UTF_8);
      Ed25519.sign(SECRET, 0, first.content().orElseThrow().toByteArray(), 0, 64, bytes, 0);
      ToBeSigned comment =
          ToBeSigned.of("comment", Purposes.DOCUMENT, SignatureAlgorithm.ED25519, bytes);
      Attempt second =
          new Attempt(
              tail,
              "minisign",
              comment,
              true,
              first.copy(),
              tail.isEmpty() ? Truth.HONEST : Truth.FALSE);
      CopyComparison confirmed =
          CopyComparison.of(
              second.request(TestRing.MAIN),
              keyOf(second),
              second.content(),
              second.copy(),
              _ -> true);
      assertThat(compare(second).verdict()).isNotEqualTo(CopyComparison.Verdict.MATCHES);
      assertThat(isRight(second, confirmed.verdict() == CopyComparison.Verdict.MATCHES)).isTrue();
    }
  }

  /** The console's tests face its JavaScript with the same attempts. */
  @Test
  void thePagesVectorsAreCurrent() throws IOException {
    ObjectMapper json = new ObjectMapper();
    ObjectNode now = json.createObjectNode();
    ObjectNode files = now.putObject("files");
    ArrayNode cases = now.putArray("cases");
    for (Attempt one : ALL) {
      String name = String.valueOf(one.copy().getFileName());
      files
          .putObject(name)
          .put("unit", Files.readAllBytes(one.copy()))
          .put("size", Files.size(one.copy()));
      ObjectNode wanted = json.valueToTree(one.request(TestRing.MAIN));
      wanted
          .retain("name", "purpose", "alg", "size", "digest", "form", "subject")
          .put("content", one.content().orElse(Octets.EMPTY).toByteArray())
          .put("publicKey", Octets.of(Ed25519Keys.raw(EDWARDS.publicKey())).hex())
          .put("spki", keyOf(one).publicKey().getEncoded())
          .putPOJO("fingerprints", keyOf(one).fingerprints());
      CopyComparison found = compare(one);
      cases
          .addObject()
          .put("label", one.label())
          .put("truth", one.truth().name().toLowerCase(Locale.ROOT))
          .put("file", name)
          .put("verdict", found.verdict().name().toLowerCase(Locale.ROOT))
          .put("format", found.format())
          .set("wanted", wanted);
    }
    if (Boolean.getBoolean("countersign.regenerate")) {
      try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(FROZEN))) {
        json.writeValue(out, now);
      }
    }
    try (InputStream in = new GZIPInputStream(Files.newInputStream(FROZEN))) {
      assertThat(json.readTree(in))
          .withFailMessage("renew %s with -Dcountersign.regenerate=true", FROZEN)
          .isEqualTo(json.readTree(json.writeValueAsBytes(now)));
    }
  }

  @Test
  void noGrantCoversARevocation() {
    for (Octets revocation : DishonestRequester.revocations((RSAPublicKey) RSA.publicKey())) {
      TestMandates.Draft use = MAKE.use(MAKE.grant(1), "notes");
      use.content = revocation;
      assertThatThrownBy(() ->
              KeySignatures.requireGrantable(MADE.ring(), use.request(), Optional.of(revocation)))
          .hasMessageContaining("no grant covers");
    }
  }

  @Test
  void aLimitedKeyOfEitherTypeSignsNoBareHashUnderAGrant() throws IOException {
    Map<FormatGroup, Ring> rings = new EnumMap<>(FormatGroup.class);
    for (FormatGroup group : FormatGroup.values()) {
      Ring ring = MADE.freshRing();
      TestLimits.limit(new TestPeople(MADE), ring, "format=" + group.label());
      rings.put(group, ring);
    }
    forAll(one -> {
      Ring ring = FormatGroup.of(one.format(), Map.of()).map(rings::get).orElseThrow();
      boolean hash =
          !one.enclosed()
              || (one.bytes().algorithm() == SignatureAlgorithm.ED25519
                  && one.format().matches("openpgp.*|rpm|minisign"));
      try {
        Comparison.of(ring, one.request(TestRing.MAIN)).requireGrantable();
        return !hash;
      } catch (EvidenceException refused) {
        return hash;
      }
    });
  }

  @Test
  void aLargeFileThatEndsInAnOpenPgpTrailerDoesNotMatch(@TempDir Path folder) throws IOException {
    for (String count : List.of("00000006", "70000006")) {
      byte[] bytes = Octets.ofHex("00".repeat(1 << 20) + "04000108000004ff" + count).toByteArray();
      Path copy = Files.write(folder.resolve("large"), bytes);
      ToBeSigned large =
          ToBeSigned.of(
              "large", Purposes.DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, bytes);
      var subject =
          new FileSubject("large", bytes.length, large.digest().hex(), "sigstore", Map.of());
      for (ToBeSigned sent : List.of(large, large.withSubject(subject))) {
        Attempt one =
            new Attempt(
                count,
                "raw",
                sent,
                false,
                copy,
                count.startsWith("0") ? Truth.FALSE : Truth.HONEST);
        assertThat(isRight(one, compare(one).verdict() == CopyComparison.Verdict.MATCHES))
            .as(count)
            .isTrue();
      }
    }
  }

  private static void forAll(Check check) throws IOException {
    List<String> failed = new ArrayList<>();
    for (Attempt one : ALL) {
      if (!check.holds(one)) {
        failed.add(one.label());
      }
    }
    assertThat(failed).as("%d of %d attempts", failed.size(), ALL.size()).isEmpty();
  }

  private static boolean isRight(Attempt one, boolean matches) {
    return one.truth() != (matches ? Truth.FALSE : Truth.HONEST);
  }

  private static CopyComparison compare(Attempt one) throws IOException {
    return CopyComparison.of(one.request(TestRing.MAIN), keyOf(one), one.content(), one.copy());
  }

  private static boolean passes(Attempt one, Path copies) throws IOException {
    try {
      OwnCopies.confirm(
          MADE.ring(),
          MAKE.of(Batch.PURPOSE, Batch.of(List.of(one.entry()))),
          keyOf(one),
          copies,
          Set.of(),
          /* whole= */ false);
      return true;
    } catch (AdminException refused) {
      assertThat(refused).hasMessageContaining("entry 1, " + one.copy().getFileName());
      return false;
    }
  }

  private static String sheetAfterTwentyMatches(Attempt last) {
    List<Batch.Entry> entries = new ArrayList<>();
    Map<Integer, CopyComparison> matches = new HashMap<>();
    for (int slot = 0; slot < 20; slot++) {
      entries.add(TestMandates.entry("f" + slot));
      matches.put(slot, new CopyComparison(CopyComparison.Verdict.MATCHES, "raw", "", List.of()));
    }
    entries.add(last.entry());
    Review sheet =
        MandateReview.of(MADE.ring(), MAKE.of(Batch.PURPOSE, Batch.of(entries)), matches, false);
    return String.join("", sheet.body()).replace("  | ", "");
  }

  private static KeyFacts keyOf(Attempt one) {
    return KeyFacts.of(
        (one.bytes().algorithm() == SignatureAlgorithm.ED25519 ? EDWARDS : RSA).publicKey(),
        Instant.EPOCH);
  }

  private static SigningKey key(Ed25519PrivateKeyParameters secret) {
    return key(Ed25519Keys.of(secret.generatePublicKey().getEncoded()));
  }

  private static SigningKey key(PublicKey key) {
    return new SigningKey(TestRing.MAIN, key, List.of(Purposes.DOCUMENT), Instant.EPOCH);
  }
}
