package io.countersign.protocol.evidence.internal.form;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The signature of a card's manufacturer-certified key, in the header parameter {@code card} of a
 * JWS that the user's key signs. The one proves the hardware, the other consent. If a person's
 * enrolment has one, all their JWSs of the {@link #TYPES} need one.
 */
public final class CardSignature {
  /** The enrolment, and the types by which a person approves or lets others approve. */
  public static final Set<String> TYPES =
      Set.of(
          Enrolment.TYPE,
          "countersign-approval+jws",
          "countersign-delegation+jws",
          "countersign-delegate-statement+jws");

  public static final String CHECK = "card-signature";

  private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();
  private static final int MIN_BITS = 2048;
  private static final int MAX_BITS = 4096;

  private CardSignature() {}

  /** The header of such a JWS. It begins with {@code card}. */
  public record Header(String card, String alg, String kid, String typ) {
    /** The base64url of the first nine bytes. */
    private static final String START =
        BASE64.encodeToString("{\"card\":\"".getBytes(StandardCharsets.US_ASCII));

    /** Parses a header, and refuses a type that takes no card signature. */
    public static Header read(byte[] json) {
      Header header = Json.read("jws", json, Header.class);
      if (!TYPES.contains(header.typ)) {
        throw new EvidenceException("jws", "its type takes no card signature");
      }
      return header;
    }
  }

  /** Both keys of a card. {@link Jws#sign} has the certified one sign first. */
  public record Signer(Jws.Signer user, Jws.Signer card) implements Jws.Signer {
    @Override
    public byte[] sign(byte[] octets) {
      return user.sign(octets);
    }

    /** Returns the JWS with the card signature in its header. */
    public Jws.Unsigned addTo(Jws.Unsigned plain) {
      byte[] signature = card.sign(signed(plain.type(), plain.keyId(), plain.payload()));
      Header header =
          new Header(
              BASE64.encodeToString(signature), plain.algorithm(), plain.keyId(), plain.type());
      String input =
          BASE64.encodeToString(Json.write(header))
              + plain.input().substring(plain.input().indexOf('.'));
      return new Jws.Unsigned(
          input, plain.algorithm(), plain.type(), plain.keyId(), plain.payload());
    }
  }

  /** The label keeps these bytes apart from the certificates that the same key signs. */
  private static byte[] signed(String type, String userKeyId, Octets payload) {
    return new Enc()
        .text("countersign/card-signature")
        .text(type)
        .text(userKeyId)
        .octets(payload)
        .toOctets()
        .toByteArray();
  }

  /** Returns true if a compact JWS has a card signature, valid or not. */
  public static boolean isIn(String jws) {
    return jws.startsWith(Header.START);
  }

  /**
   * Returns the key that the manufacturer certified: that of the last certificate of an enrolment.
   */
  public static RSAPublicKey key(List<String> chain) {
    if (chain.size() > 1
        && RecordKeys.certificate("the card", chain.get(chain.size() - 1)).getPublicKey()
            instanceof RSAPublicKey key
        && key.getModulus().bitLength() >= MIN_BITS
        && key.getModulus().bitLength() <= MAX_BITS) {
      return key;
    }
    throw new EvidenceException(
        CHECK,
        "the chain must lead from the user's key to the card's own RSA key of 2048 to 4096 bits: give it with 'countersign card enrol --chain'");
  }

  /** Returns the key that must sign beside an approver's, if there is one. */
  public static Optional<RSAPublicKey> key(Ring ring, String approver) {
    return ring.policy()
        .person(approver)
        .map(AccessPolicy.Person::enrolment)
        .filter(CardSignature::isIn)
        .map(text -> Jws.parse(text, Enrolment.TYPE, Enrolment.MAX_CHARS).payload())
        .map(payload -> key(Enrolment.read(payload.toByteArray()).chain()));
  }

  /** Requires that a JWS has a card signature exactly if its signer's enrolment calls for one. */
  public static void require(Jws jws, Ring ring, String signer) {
    Optional<RSAPublicKey> key = TYPES.contains(jws.type()) ? key(ring, signer) : Optional.empty();
    if (key.isPresent()) {
      verify(jws, key.get(), signer);
    } else if (isIn(jws.text())) {
      throw new EvidenceException(
          CHECK, signer + " is enrolled without a card signature: sign again");
    }
  }

  /** Requires a card signature by this key. */
  public static void verify(Jws jws, RSAPublicKey key, String signer) {
    if (!isIn(jws.text()) || !isBy(jws, key)) {
      throw new EvidenceException(
          CHECK,
          "the certified key of the card of " + signer + " did not sign: use the enrolled card");
    }
  }

  private static boolean isBy(Jws jws, RSAPublicKey key) {
    Base64.Decoder base64 = Base64.getUrlDecoder();
    Header header = Header.read(base64.decode(jws.text().substring(0, jws.text().indexOf('.'))));
    try {
      return RecordKeys.verifyRs256(
          key, signed(jws.type(), jws.keyId(), jws.payload()), base64.decode(header.card()));
    } catch (IllegalArgumentException notBase64) {
      return false;
    }
  }
}
