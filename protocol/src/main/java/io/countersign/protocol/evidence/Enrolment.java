package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.Versions;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.interfaces.RSAPublicKey;
import java.util.List;

/**
 * A request to enrol a card. The card signs it with the key that it names, which proves possession
 * and binds the name and the agreement key to that key. It does not prove who holds the card:
 * people establish that by comparing the words of its {@link #fingerprint}.
 *
 * @param v version, 1
 * @param name the approver's name
 * @param userKey SubjectPublicKeyInfo of the card's RSA signature key, DER in hex
 * @param agreementKey SubjectPublicKeyInfo of the card's P-256 agreement key, DER in hex
 * @param chain the manufacturer's certificates, DER in hex, from that of the user key upwards; may
 *     be empty
 * @param created epoch seconds
 */
public record Enrolment(
    int v, String name, String userKey, String agreementKey, List<String> chain, long created) {

  public static final String TYPE = "countersign-enrolment+jws";
  public static final int VERSION = 1;

  /** The label of the BEGIN and END lines around an enrolment in a text file. */
  public static final String LABEL = "COUNTERSIGN ENROLMENT";

  /** Maximum length of a signed enrolment, in characters. */
  public static final int MAX_CHARS = 32 * 1024;

  public Enrolment {
    chain = List.copyOf(chain);
    if (v != VERSION) {
      throw new EvidenceException("enrolment", Versions.unreadable(v, VERSION));
    }
    Name.require("agent", name);
    if (created <= 0 || created > SigningRequest.LAST_SECOND) {
      throw new EvidenceException("enrolment", "created must be a time");
    }
  }

  /** Signs with the card's user key and returns the compact JWS. */
  public String sign(Jws.Signer card) {
    return Jws.sign("RS256", TYPE, Ring.serial(publicKey()), Json.write(this), card).text();
  }

  /**
   * Parses an enrolment and verifies its proof of possession.
   *
   * @throws EvidenceException {@code jws}, {@code enrolment} or {@code ring-record} if it or one of
   *     its keys is malformed; {@code enrolment:signature}
   */
  public static Enrolment verified(String text) {
    Jws jws = Jws.parse(text, TYPE, MAX_CHARS);
    Enrolment enrolment = Json.read("enrolment", jws.payload().toByteArray(), Enrolment.class);
    RSAPublicKey key = enrolment.publicKey();
    jws.verify(
        "RS256",
        Ring.serial(key),
        (bytes, signature) -> RecordKeys.verifyRs256(key, bytes, signature),
        "enrolment:signature");
    Octets unused = RecordKeys.agreement(enrolment.name(), enrolment.agreementKey());
    return enrolment;
  }

  /** Returns the card's signature key. */
  public RSAPublicKey publicKey() {
    return RecordKeys.card(name, userKey);
  }

  /** Returns a hash of the name and both keys. It is the same for every enrolment of one card. */
  public Octets fingerprint() {
    return new Enc()
        .text("countersign/enrolment")
        .text(name)
        .octets(Octets.ofHex(userKey))
        .octets(Octets.ofHex(agreementKey))
        .toOctets()
        .sha256();
  }
}
