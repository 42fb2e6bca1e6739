package io.countersign.deploy.simulate.internal.life;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.Card;
import io.countersign.deploy.simulate.internal.fixture.DerivedKeys;
import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.fixture.PairedPrimes;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.crypto.KeyAgreement;

/** A card that signs and answers unlock offers. Its keys follow from its number. */
final class SimulatedCard implements ApproverCard {
  /** The validity of a new or renewed card. */
  static final Duration VALIDITY = Duration.ofDays(800);

  private static final int MOST = 64;
  private static final List<KeyPair> USER_KEYS = userKeys();

  private final Card signer;
  private final DerivedKeys keys;

  SimulatedCard(String name, int number) {
    this.signer = Card.of(name, USER_KEYS.get(number));
    this.keys = DerivedKeys.of("card", number);
  }

  private static List<KeyPair> userKeys() {
    PairedPrimes primes = new PairedPrimes(FixtureRing.get());
    List<KeyPair> pairs = new ArrayList<>();
    try {
      while (pairs.size() < MOST) {
        RSAPrivateCrtKeySpec key = primes.cardKey();
        pairs.add(
            new KeyPair(
                RecordKeys.rsa(key.getModulus(), key.getPublicExponent()),
                KeyFactory.getInstance("RSA").generatePrivate(key)));
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has RSA", e);
    }
    return List.copyOf(pairs);
  }

  /**
   * Returns the card's enrolment.
   *
   * @param held true if the node {@link Founding#DESK} holds its keys
   */
  Enrolment enrolment(boolean held, Instant now) {
    Enrolment own =
        new Enrolment(
            Enrolment.VERSION,
            name(),
            Octets.of(publicKey().getEncoded()).hex(),
            agreementKey(),
            List.of(),
            now.getEpochSecond());
    return held ? own.held(Founding.DESK, Founding.DESK + ".invalid:8443") : own;
  }

  String agreementKey() {
    return Octets.of(keys.agreement().spki()).hex();
  }

  /** Returns a policy that lists this card as its owner's. */
  AccessPolicy enrolledIn(AccessPolicy policy, Enrolment enrolment) {
    return policy
        .with(new AccessPolicy.Person(name(), "", "", enrolment.sign(this::sign)))
        .delegations(all -> all.enrolled(enrolment));
  }

  @Override
  public String name() {
    return signer.name();
  }

  @Override
  public RSAPublicKey publicKey() {
    return signer.publicKey();
  }

  @Override
  public byte[] sign(byte[] message) {
    return signer.sign(message);
  }

  @Override
  public Optional<Agreement> agreement() {
    return Optional.of(
        new Agreement() {
          @Override
          public ECPublicKey publicKey() {
            try {
              return (ECPublicKey)
                  KeyFactory.getInstance("EC")
                      .generatePublic(new X509EncodedKeySpec(keys.agreement().spki()));
            } catch (GeneralSecurityException e) {
              throw new IllegalStateException("every JDK has P-256", e);
            }
          }

          @Override
          public byte[] sharedSecret(ECPublicKey peer) {
            try {
              KeyAgreement ecdh = KeyAgreement.getInstance("ECDH");
              ecdh.init(keys.onCard());
              ecdh.doPhase(peer, true);
              return ecdh.generateSecret();
            } catch (GeneralSecurityException e) {
              throw new IllegalArgumentException("not a point on P-256", e);
            }
          }
        });
  }

  @Override
  public void close() {}
}
