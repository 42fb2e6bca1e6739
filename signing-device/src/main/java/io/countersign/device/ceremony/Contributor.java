package io.countersign.device.ceremony;

import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Kind;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.ceremony.internal.ContributionContext;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.internal.ed25519.Scalars;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.FrostContribution;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import io.countersign.protocol.thresholdrsa.SecretList;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * A device's work for the keys that have no dealer: it sends each holder a sub-share, and adds up
 * those that it gets.
 *
 * <p>Secrets: its polynomial and the sub-shares, inside the engine.
 *
 * @param own the device's key for this ceremony
 */
record Contributor(SeatMessages messages, AgreementKey own, SecretArithmetic engine) {
  private static final int SALT_BYTES = 32;

  CeremonyMessage contribute(SecureRandom random) throws IOException {
    if (!Sodium.isUsable()) {
      throw new IOException(Sodium.MISSING);
    }
    return messages.contributed(
        plan().contributedBy(messages.name()).stream()
            .map(key -> contribution(key, random))
            .toList());
  }

  private CeremonyMessage.Contribution contribution(PlanKey key, SecureRandom random) {
    byte[] salt = new byte[SALT_BYTES];
    random.nextBytes(salt);
    int index = index(key);
    List<Octets> sealed = new ArrayList<>();
    Octets commitments =
        FrostContribution.deal(
            key.tOfN(),
            index,
            context(key),
            engine,
            random,
            (subShare, target) -> {
              try (DerivedKey channel = channel(key, index, target, Octets.of(salt))) {
                sealed.add(Octets.of(channel.wrap(subShare)));
              }
            });
    return new CeremonyMessage.Contribution(commitments, Octets.of(salt), sealed);
  }

  /**
   * Returns the device's share, which the caller closes.
   *
   * @throws CeremonyException {@code ceremony:share}, naming the sender of a wrong sub-share
   */
  SecretInteger share(PlanKey key) {
    List<FrostContribution> all = messages.board().deal().orElseThrow().contributions(key);
    try (SecretList subShares = SecretList.generate(all.size(), i -> open(key, i + 1))) {
      for (int i = 0; i < all.size(); i++) {
        all.get(i).checkSubShare(index(key), subShares.get(i));
      }
      return FrostContribution.share(subShares);
    } catch (CheckFailed wrong) {
      throw new CeremonyException(
          "ceremony:share",
          key.devices().get(wrong.culprit().orElse(index(key)) - 1),
          "its part of %s for %s is wrong: %s"
              .formatted(key.name(), messages.name(), wrong.detail()));
    }
  }

  private SecretInteger open(PlanKey key, int source) {
    String sender = key.devices().get(source - 1);
    CeremonyMessage.Contribution given =
        ((CeremonyMessage.Contributed)
                messages.board().said(Kind.CONTRIBUTED, 1, sender).orElseThrow().message())
            .keys()
            .get(plan().contributedBy(sender).indexOf(key));
    try (DerivedKey channel = channel(key, source, index(key), given.salt())) {
      return channel
          .unwrap(given.subShares().get(index(key) - 1).toByteArray(), Scalars.BITS, engine)
          .orElseThrow(
              () -> new CheckFailed("dkg:share", "it was not sealed to this device", source));
    }
  }

  /** Derives the key for one sub-share, which this device sends or receives. */
  private DerivedKey channel(PlanKey key, int source, int target, Octets salt) {
    String peer = key.devices().get((source == index(key) ? target : source) - 1);
    return own.secretWith(
        LeadDealer.publicKey(messages.board().members().orElseThrow().of(peer)),
        salt.sha256().toByteArray(),
        new Enc().octets(context(key)).number(source).number(target).sha256().toByteArray());
  }

  private Octets context(PlanKey key) {
    return ContributionContext.of(
        plan().id(), messages.board().roster().orElseThrow().hash(), key.name());
  }

  private int index(PlanKey key) {
    return key.indexOf(messages.name()).orElseThrow();
  }

  private Plan plan() {
    return messages.board().plan();
  }
}
