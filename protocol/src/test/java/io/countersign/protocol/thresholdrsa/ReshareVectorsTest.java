package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.engine.Engines;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With the random parts of the vectors, a resharing gives their messages and their results. */
class ReshareVectorsTest {
  private final SecretArithmetic engine = Engines.best();

  @ParameterizedTest
  @ValueSource(
      strings = {"add23-to-add23", "add23-to-add35", "poly35-to-polyz35", "polyz35-to-polyz35"})
  void dealingsRecordSharesAndSignatureAreThoseOfTheVectors(String name) {
    JsonNode root = TestFiles.json("vectors/reshare-" + name + ".json");
    PublicRecord old = TestVectors.readRecord(root.get("from_"), root);
    PublicRecord wanted = TestVectors.readRecord(root.get("to"), root);
    List<Integer> sources =
        TestVectors.list(root.get("from_signers")).stream().map(JsonNode::asInt).toList();
    int row = old.phf().rowsSeparating(sources).get(0);
    ResharePlan plan =
        ResharePlan.of(old, sources, row, wanted.family(), wanted.threshold(), wanted.epoch());
    Resharing resharing = new Resharing(plan, engine);
    old.check(engine.publicPower());

    List<SubShares> dealt = sources.stream().map(source -> deal(root, plan, source)).toList();
    PublicRecord next = resharing.record(dealt.stream().map(SubShares::dealing).toList());

    assertThat(next.keyId().toString()).isEqualTo(root.at("/to/key_id").asText());
    ResharePlan.checkSuccessor(old, next);
    SessionHeader header = TestVectors.header(next, root.get("session"));
    EncodedMessage em = next.encode(header);
    List<PartialSignature> partials = new ArrayList<>();
    for (int target = 1; target <= next.threshold().n(); target++) {
      List<SecretList> received = new ArrayList<>();
      for (SubShares subShares : dealt) {
        SecretList one = subShares.of(target);
        resharing.checkSubShares(subShares.dealing(), target, one);
        received.add(one);
      }
      List<SecretInteger> share = resharing.share(next, target, received).secrets();
      assertThat(share.stream().map(a -> a.publicSum(BigInteger.ONE, a, BigInteger.ZERO)))
          .containsExactlyElementsOf(shareValues(root.get("to_devices"), target));
      if (header.signers().contains(target)) {
        partials.add(
            new PartialSigner(next, KeyShare.of(next, target, share), engine, new SecureRandom())
                .partial(header, em));
      }
    }
    CombineResult result = new Combiner(next, engine.publicPower()).combine(header, em, partials);
    assertThat(((CombineResult.Combined) result).signature().octets())
        .isEqualTo(TestVectors.octets(root.get("session"), "signature"));
  }

  private SubShares deal(JsonNode root, ResharePlan plan, int source) {
    List<BigInteger> remainders = new ArrayList<>();
    List<List<BigInteger>> commitments = new ArrayList<>();
    List<BigInteger> parts = new ArrayList<>();
    for (List<JsonNode> row : rows(root.get("messages"), plan, source)) {
      remainders.add(TestVectors.number(row.get(0)));
      commitments.add(TestVectors.numbers(row.get(1)));
      parts.addAll(TestVectors.numbers(row.get(2)));
    }
    List<byte[]> old =
        shareValues(root.get("from_devices"), source).stream()
            .map(BigInteger::toByteArray)
            .toList();
    int bits = plan.sizes().randomBits();
    try (KeyShare share = KeyShare.load(engine, plan.old(), source, old)) {
      SecretList random =
          SecretList.generate(parts.size(), i -> engine.load(parts.get(i).toByteArray(), bits));
      SubShares subShares = new Resharing(plan, engine).deal(share, random);
      assertThat(subShares.dealing())
          .isEqualTo(new ReshareDealing(source, remainders, commitments));
      return subShares;
    }
  }

  /** Returns a source's remainder, commitments and random parts for each new row. */
  private static List<List<JsonNode>> rows(JsonNode messages, ResharePlan plan, int source) {
    if (plan.family().isPolynomial()) {
      return List.of(TestVectors.list(messages.get(plan.sources().indexOf(source))));
    }
    return TestVectors.list(messages).stream()
        .map(row -> TestVectors.list(row).stream().map(field -> field.get("" + source)).toList())
        .toList();
  }

  private static List<BigInteger> shareValues(JsonNode devices, int device) {
    return TestVectors.list(devices.get(device - 1).get("shares")).stream()
        .map(share -> TestVectors.number(share.get("value")))
        .toList();
  }
}
