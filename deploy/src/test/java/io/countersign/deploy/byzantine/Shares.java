package io.countersign.deploy.byzantine;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.ResharePlan;
import io.countersign.protocol.thresholdrsa.Resharing;
import io.countersign.protocol.thresholdrsa.SecretList;
import io.countersign.protocol.thresholdrsa.SubShares;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** All shares of one epoch of a key, loaded into the engine. */
record Shares(Map<Family, PublicRecord> records, Map<Family, List<KeyShare>> held) {
  static Shares of(Dealing dealing) {
    Map<Family, List<KeyShare>> held = new HashMap<>();
    dealing
        .records()
        .forEach((family, record) ->
            held.put(family, all(record, i -> dealing.share(family, i).load(Engines.best()))));
    return new Shares(dealing.records(), held);
  }

  private static List<KeyShare> all(PublicRecord record, IntFunction<KeyShare> share) {
    return IntStream.rangeClosed(1, record.threshold().n()).mapToObj(share).toList();
  }

  PublicRecord record(Family family) {
    return Objects.requireNonNull(records.get(family));
  }

  KeyShare share(Family family, int device) {
    return Objects.requireNonNull(held.get(family)).get(device - 1);
  }

  /** Returns the next epoch of family {@code add}, dealt by the first t devices. */
  Shares reshared(Threshold to) {
    PublicRecord old = record(Family.ADD);
    List<Integer> sources = IntStream.rangeClosed(1, old.threshold().t()).boxed().toList();
    int row = old.phf().rowsSeparating(sources).get(0);
    Resharing resharing =
        new Resharing(
            ResharePlan.of(old, sources, row, Family.ADD, to, old.epoch() + 1), Engines.best());
    List<SubShares> dealt =
        sources.stream().map(source -> resharing.deal(share(Family.ADD, source))).toList();
    PublicRecord next = resharing.record(dealt.stream().map(SubShares::dealing).toList());
    List<KeyShare> shares =
        all(
            next,
            device -> {
              List<SecretList> parts = dealt.stream().map(one -> one.of(device)).toList();
              return KeyShare.of(next, device, resharing.share(next, device, parts).secrets());
            });
    dealt.forEach(SubShares::close);
    return new Shares(Map.of(Family.ADD, next), Map.of(Family.ADD, shares));
  }
}
