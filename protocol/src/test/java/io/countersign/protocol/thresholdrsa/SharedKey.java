package io.countersign.protocol.thresholdrsa;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** One epoch of a test key with the shares of all its devices. */
public record SharedKey(PublicRecord record, List<KeyShare> shares, SecretArithmetic engine) {
  /** Deals a key of 512 bits or, for {@code plain}, of 2048. */
  public static SharedKey dealt(Family family, int t, int n, SecretArithmetic engine) {
    Dealer dealer = new Dealer(engine, new SecureRandom());
    Threshold threshold = new Threshold(t, n);
    try (Dealing dealing =
        family == Family.PLAIN
            ? dealer.deal(ImportedKey.of(InsecureExistingKeys.plain()), threshold, Set.of(family))
            : dealer.deal(InsecureTestPrimes.small(), threshold, Set.of(family))) {
      return new SharedKey(
          dealing.record(family),
          IntStream.rangeClosed(1, n).mapToObj(i -> dealing.share(family, i).load(engine)).toList(),
          engine);
    }
  }

  public KeyShare share(int device) {
    return shares.get(device - 1);
  }

  /** Plans the next epoch, dealt by the last t devices. */
  public ResharePlan plan(int t, int n) {
    Threshold to = new Threshold(t, n);
    List<Integer> sources = lastDevices();
    int row = record.phf().rowsSeparating(sources).get(0);
    Family family = ResharePlan.targetFamily(record.family(), to);
    return ResharePlan.of(record, sources, row, family, to, record.epoch() + 1);
  }

  /** Runs a whole resharing with every check. */
  SharedKey reshared(int t, int n) {
    ResharePlan plan = plan(t, n);
    Resharing resharing = new Resharing(plan, engine);
    List<SubShares> dealt = plan.sources().stream().map(i -> resharing.deal(share(i))).toList();
    List<ReshareDealing> dealings =
        dealt.stream()
            .map(SubShares::dealing)
            .map(dealing -> ReshareDealing.decode(plan, dealing.source(), dealing.encode(plan)))
            .toList();
    PublicRecord next = resharing.record(dealings);
    ResharePlan.checkSuccessor(record, next);
    List<KeyShare> nextShares = new ArrayList<>();
    for (int target = 1; target <= n; target++) {
      List<SecretList> received = new ArrayList<>();
      for (int i = 0; i < dealt.size(); i++) {
        received.add(dealt.get(i).of(target));
        resharing.checkSubShares(dealings.get(i), target, received.get(i));
      }
      nextShares.add(KeyShare.of(next, target, resharing.share(next, target, received).secrets()));
      received.forEach(SecretList::close);
    }
    dealt.forEach(SubShares::close);
    return new SharedKey(next, nextShares, engine);
  }

  List<Integer> lastDevices() {
    Threshold threshold = record.threshold();
    return IntStream.rangeClosed(threshold.n() - threshold.t() + 1, threshold.n()).boxed().toList();
  }

  /** Returns a header for a fixed document. */
  SessionHeader header(List<Integer> signers) {
    Octets hash = Octets.EMPTY.sha256();
    return new SessionHeader(
        record.keyId(),
        record.epoch(),
        new SessionId(hash),
        SignatureAlgorithm.fromLabel("RSASSA-PKCS1-v1_5-SHA256"),
        hash,
        Octets.EMPTY,
        SigningMode.PARALLEL,
        record.phf().rowsSeparating(signers).get(0),
        signers);
  }

  PartialSigner signer(int device) {
    return new PartialSigner(record, share(device), engine, new SecureRandom());
  }

  /** Signs the fixed document. */
  Octets sign(List<Integer> signers) {
    SessionHeader header = header(signers);
    EncodedMessage em = record.encode(header);
    List<PartialSignature> partials =
        signers.stream().map(device -> signer(device).partial(header, em)).toList();
    CombineResult result = new Combiner(record, engine.publicPower()).combine(header, em, partials);
    return ((CombineResult.Combined) result).signature().octets();
  }
}
