package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.internal.ed25519.Scalars;
import io.countersign.protocol.testing.ExternalFiles;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests FROST against the published vectors, and against devices that cheat. */
class FrostTest {
  private static final Octets MESSAGE = Octets.ofHex("74657374");
  private static final SecretArithmetic ENGINE = Engines.best();
  private final FrostFixture key = FrostFixture.seeded(2, 3);

  @Test
  void signsTheVectorOfRfc9591WithNativeAndHeapSecrets() {
    JsonNode vector = ExternalFiles.json("frost/rfc9591-ed25519.json");
    FrostFixture known =
        new FrostFixture(
            key.threshold(),
            List.of(
                scalar(vector.at("/inputs/group_secret_key")),
                scalar(vector.at("/inputs/share_polynomial_coefficients/0"))));
    assertThat(Octets.of(FrostRecords.key(known.record())))
        .isEqualTo(hex(vector.at("/inputs/group_public_key")));
    for (SecretArithmetic engine : List.of(ENGINE, Engines.named("java"))) {
      Map<Integer, FrostNonces> nonces = new TreeMap<>();
      Map<Integer, Octets> commitments = new TreeMap<>();
      for (JsonNode one : vector.at("/round_one_outputs/outputs")) {
        FrostNonces pair =
            new FrostNonces(
                new SecretList(
                    List.of(
                        secret(engine, one.get("hiding_nonce")),
                        secret(engine, one.get("binding_nonce")))));
        assertThat(pair.commitment().hex())
            .isEqualTo(
                one.get("hiding_nonce_commitment").asText()
                    + one.get("binding_nonce_commitment").asText());
        nonces.put(one.get("identifier").asInt(), pair);
        commitments.put(one.get("identifier").asInt(), pair.commitment());
      }
      Map<Integer, Octets> partials = new TreeMap<>();
      for (JsonNode one : vector.at("/round_two_outputs/outputs")) {
        int device = one.get("identifier").asInt();
        partials.put(
            device,
            nonces
                .get(device)
                .sign(known.record(), known.share(device, engine), commitments, MESSAGE));
        assertThat(partials.get(device).hex()).startsWith(one.get("sig_share").asText());
      }
      for (Optional<Octets> message : List.of(Optional.of(MESSAGE), Optional.<Octets>empty())) {
        assertThat(
                ((CombineResult.Combined)
                        FrostCombiner.combine(known.record(), commitments, partials, message))
                    .signature()
                    .octets())
            .isEqualTo(hex(vector.at("/final_output/sig")));
      }
    }
  }

  @Test
  void generatesTheKeyOfTheZcashVector() {
    JsonNode inputs = ExternalFiles.json("frost/zcash-key-generation.json").get("inputs");
    List<FrostContribution> all = new ArrayList<>();
    List<List<SecretInteger>> polynomials = new ArrayList<>();
    for (int device = 1; device <= 3; device++) {
      JsonNode one = inputs.get("" + device);
      all.add(
          FrostContribution.verified(
              key.threshold(),
              device,
              Octets.EMPTY,
              Octets.ofHex(
                  one.at("/vss_commitments/0").asText()
                      + one.at("/vss_commitments/1").asText()
                      + one.get("proof_of_knowledge").asText())));
      polynomials.add(
          List.of(secret(ENGINE, one.get("signing_key")), secret(ENGINE, one.get("coefficient"))));
    }
    PublicRecord record = FrostContribution.record(key.threshold(), all);
    assertThat(Octets.of(FrostRecords.key(record))).isEqualTo(hex(inputs.get("verifying_key")));
    for (int device : List.of(1, 2, 3)) {
      SecretInteger share =
          FrostContribution.share(
              SecretList.generate(
                  3, source -> SecretScalars.evaluate(polynomials.get(source), device)));
      assertThat(share.publicSum(BigInteger.ONE, share, BigInteger.ZERO))
          .isEqualTo(scalar(inputs.at("/" + device + "/signing_share")));
      assertThat(FrostRecords.publicShare(record, device))
          .hasToString(inputs.at("/" + device + "/verifying_share").asText());
    }
  }

  @Test
  void refusesAContributionOfAnotherDegreeDeviceOrCeremony() {
    Octets dealt =
        FrostContribution.deal(
            key.threshold(), 1, MESSAGE, ENGINE, new SecureRandom(), (value, target) -> {});
    FrostContribution good = FrostContribution.verified(key.threshold(), 1, MESSAGE, dealt);
    fails("dkg:share", () -> good.checkSubShare(2, key.share(2, ENGINE).secret(0)));
    fails("dkg:proof", () -> FrostContribution.verified(key.threshold(), 2, MESSAGE, dealt));
    fails("dkg:proof", () -> FrostContribution.verified(key.threshold(), 1, Octets.EMPTY, dealt));
    Octets longer =
        FrostContribution.deal(
            new Threshold(3, 3), 1, MESSAGE, ENGINE, new SecureRandom(), (value, target) -> {});
    fails("dkg:length", () -> FrostContribution.verified(key.threshold(), 1, MESSAGE, longer));
  }

  @Test
  void refusesPublicSharesOfAnotherThreshold() {
    fails("record", () -> new FrostFixture(new Threshold(3, 3), key.polynomial()).record());
    fails(
        "record",
        () -> new FrostFixture(key.threshold(), FrostFixture.seeded(3, 3).polynomial()).record());
  }

  @Test
  void blamesAWrongShareOrChallengeOnItsDevice() {
    Map<Integer, Octets> commitments = new TreeMap<>();
    Map<Integer, Octets> partials =
        sign(key.record(), List.of(key.share(1, ENGINE), key.share(3, ENGINE)), commitments);
    for (int position : List.of(0, 40, 100)) {
      byte[] wrong = partials.get(3).toByteArray();
      wrong[position] ^= 1;
      assertThat(
              FrostCombiner.combine(
                  key.record(),
                  commitments,
                  Map.of(1, partials.get(1), 3, Octets.of(wrong)),
                  Optional.of(MESSAGE)))
          .isEqualTo(new CombineResult.BadPartials(List.of(new Culprit(3, "partial:wrong"))));
    }
  }

  @Test
  void reshares() {
    ResharePlan plan =
        ResharePlan.of(key.record(), List.of(1, 3), Enc.NONE, Family.FROST, new Threshold(3, 5), 1);
    Resharing resharing = new Resharing(plan, ENGINE);
    List<SubShares> dealt =
        plan.sources().stream().map(source -> resharing.deal(key.share(source, ENGINE))).toList();
    PublicRecord next =
        resharing.record(
            dealt.stream()
                .map(one ->
                    ReshareDealing.decode(plan, one.dealing().source(), one.dealing().encode(plan)))
                .toList());
    ResharePlan.checkSuccessor(key.record(), next);
    List<KeyShare> shares =
        Stream.of(2, 4, 5)
            .map(target ->
                KeyShare.of(
                    next,
                    target,
                    resharing
                        .share(next, target, dealt.stream().map(one -> one.of(target)).toList())
                        .secrets()))
            .toList();
    Map<Integer, Octets> commitments = new TreeMap<>();
    assertThat(
            FrostCombiner.combine(
                next, commitments, sign(next, shares, commitments), Optional.of(MESSAGE)))
        .isInstanceOf(CombineResult.Combined.class);
    ReshareDealing first = dealt.get(0).dealing();
    fails(
        "reshare:sum",
        () -> resharing.check(new ReshareDealing(3, first.remainders(), first.commitments())));
    fails("reshare:share", () -> resharing.checkSubShares(first, 1, dealt.get(0).of(2)));
  }

  @Test
  void provesPossessionForOneDeviceAndChallenge() {
    Octets proof = Possession.prove(key.record(), key.share(1, ENGINE), MESSAGE, ENGINE);
    Possession.verify(key.record(), 1, MESSAGE, proof, ModularPower.JAVA);
    fails(
        "proof:challenge",
        () -> Possession.verify(key.record(), 2, MESSAGE, proof, ModularPower.JAVA));
    fails(
        "proof:challenge",
        () -> Possession.verify(key.record(), 1, Octets.EMPTY, proof, ModularPower.JAVA));
  }

  private static Map<Integer, Octets> sign(
      PublicRecord record, List<KeyShare> shares, Map<Integer, Octets> commitments) {
    Map<KeyShare, FrostNonces> nonces = new HashMap<>();
    shares.forEach(share ->
        nonces.put(
            share,
            FrostNonces.generate(
                ENGINE, new SecureRandom(), new HeaderHash(MESSAGE.sha256()), 0, share.secret(0))));
    nonces.forEach((share, pair) -> commitments.put(share.device(), pair.commitment()));
    Map<Integer, Octets> partials = new TreeMap<>();
    nonces.forEach((share, pair) -> {
      partials.put(share.device(), pair.sign(record, share, commitments, MESSAGE));
      fails("attempt:nonce", () -> pair.sign(record, share, commitments, Octets.EMPTY));
    });
    return partials;
  }

  private static void fails(String check, Runnable action) {
    assertThatThrownBy(action::run)
        .isInstanceOfSatisfying(CheckFailed.class, e -> assertThat(e.check()).isEqualTo(check));
  }

  private static Octets hex(JsonNode text) {
    return Octets.ofHex(text.asText());
  }

  private static BigInteger scalar(JsonNode text) {
    return Scalars.decode(hex(text).toByteArray());
  }

  private static SecretInteger secret(SecretArithmetic engine, JsonNode text) {
    return engine.load(scalar(text).toByteArray(), Scalars.BITS);
  }
}
