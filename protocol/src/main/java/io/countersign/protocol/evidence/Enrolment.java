package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.form.CardSignature;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.interfaces.RSAPublicKey;
import java.util.List;

/**
 * A request to enrol a card. The card signs it with the key that it names, which proves possession
 * and binds the name and the agreement key to that key. It does not prove who holds the card:
 * people establish that by comparing the words of its {@link #fingerprint}.
 *
 * @param v version: 1, 2 for a held key, or 3 for a key that is used in a browser
 * @param name the approver's name
 * @param userKey SubjectPublicKeyInfo of the card's RSA signature key, DER in hex
 * @param agreementKey SubjectPublicKeyInfo of the card's P-256 agreement key, DER in hex
 * @param chain the manufacturer's certificates, DER in hex, from that of the user key upwards; may
 *     be empty
 * @param created epoch seconds
 * @param heldAt the approvers' node that holds the keys; empty if they are on the card itself
 * @param service {@code HOST:PORT} of that node's held-key service, or empty
 * @param servedBy the approvers' node whose web console serves the keys to a browser, or empty
 */
@ReadsUpTo(Enrolment.SERVED_VERSION)
public record Enrolment(
    int v,
    String name,
    String userKey,
    String agreementKey,
    List<String> chain,
    long created,
    String heldAt,
    String service,
    String servedBy) {

  public static final String TYPE = "countersign-enrolment+jws";
  public static final int VERSION = 1;

  /** The version that has {@link #heldAt} and {@link #service}. */
  static final int HELD_VERSION = 2;

  /** The version that has {@link #servedBy}. */
  static final int SERVED_VERSION = 3;

  /** The label of the BEGIN and END lines around an enrolment in a text file. */
  public static final String LABEL = "COUNTERSIGN ENROLMENT";

  /** Maximum length of a signed enrolment, in characters. */
  public static final int MAX_CHARS = 32 * 1024;

  /** The payload of version 1. */
  private record OwnCard(
      int v, String name, String userKey, String agreementKey, List<String> chain, long created) {
    Enrolment enrolment() {
      return new Enrolment(v, name, userKey, agreementKey, chain, created);
    }
  }

  /** The payload of version 2. */
  @ReadsUpTo(HELD_VERSION)
  private record HeldKey(
      int v,
      String name,
      String userKey,
      String agreementKey,
      List<String> chain,
      long created,
      String heldAt,
      String service) {
    Enrolment enrolment() {
      return new Enrolment(v, name, userKey, agreementKey, chain, created, heldAt, service, "");
    }
  }

  /** The payload of version 3. */
  @ReadsUpTo(SERVED_VERSION)
  private record ServedKey(
      int v,
      String name,
      String userKey,
      String agreementKey,
      List<String> chain,
      long created,
      String servedBy) {
    Enrolment enrolment() {
      return new Enrolment(v, name, userKey, agreementKey, chain, created, "", "", servedBy);
    }
  }

  public Enrolment {
    chain = List.copyOf(chain);
    if (v < VERSION
        || v > SERVED_VERSION
        || (v == HELD_VERSION) == heldAt.isEmpty()
        || (v == SERVED_VERSION) == servedBy.isEmpty()) {
      throw new EvidenceException(
          "enrolment",
          "version 1 is for a card, 2 for a held key, and 3 for a key in a browser; got " + v);
    }
    Name.require("agent", name);
    if (created <= 0 || created > SigningRequest.LAST_SECOND) {
      throw new EvidenceException("enrolment", "created must be a time");
    }
    if (heldAt.isEmpty() ? !service.isEmpty() : !ProposalRules.isAddress(service)) {
      throw new EvidenceException("enrolment", "a held key needs both a node and its HOST:PORT");
    }
    if (v != VERSION) {
      Name.require("node", heldAt + servedBy);
    }
  }

  /** Creates the enrolment of a card that has its own keys. */
  public Enrolment(
      int v, String name, String userKey, String agreementKey, List<String> chain, long created) {
    this(v, name, userKey, agreementKey, chain, created, "", "", "");
  }

  /** Returns a copy for keys that are held at an approvers' node. */
  public Enrolment held(String node, String address) {
    return new Enrolment(
        HELD_VERSION, name, userKey, agreementKey, chain, created, node, address, "");
  }

  /** Returns a copy for keys that an approvers' node serves to a browser. */
  public Enrolment served(String node) {
    return new Enrolment(SERVED_VERSION, name, userKey, agreementKey, chain, created, "", "", node);
  }

  /** Signs with the card's user key and returns the compact JWS. */
  public String sign(Jws.Signer card) {
    Object payload =
        switch (v) {
          case HELD_VERSION ->
              new HeldKey(v, name, userKey, agreementKey, chain, created, heldAt, service);
          case SERVED_VERSION ->
              new ServedKey(v, name, userKey, agreementKey, chain, created, servedBy);
          default -> new OwnCard(v, name, userKey, agreementKey, chain, created);
        };
    return Jws.sign("RS256", TYPE, Ring.serial(publicKey()), Json.write(payload), card).text();
  }

  /**
   * Parses an enrolment and verifies its proof of possession.
   *
   * @throws EvidenceException {@code jws}, {@code enrolment} or {@code ring-record} if it or one of
   *     its keys is malformed; {@code enrolment:signature}
   */
  public static Enrolment verified(String text) {
    Jws jws = Jws.parse(text, TYPE, MAX_CHARS);
    Enrolment enrolment = read(jws.payload().toByteArray());
    RSAPublicKey key = enrolment.publicKey();
    jws.verify(
        "RS256",
        Ring.serial(key),
        (bytes, signature) -> RecordKeys.verifyRs256(key, bytes, signature),
        "enrolment:signature");
    if (CardSignature.isIn(text)) {
      CardSignature.verify(jws, CardSignature.key(enrolment.chain()), enrolment.name());
    }
    var _ = RecordKeys.agreement(enrolment.name(), enrolment.agreementKey());
    return enrolment;
  }

  /** Parses the payload of an enrolment of any version, without verifying it. */
  public static Enrolment read(byte[] payload) {
    return switch (Json.version("enrolment", payload, SERVED_VERSION)) {
      case HELD_VERSION -> Json.read("enrolment", payload, HeldKey.class).enrolment();
      case SERVED_VERSION -> Json.read("enrolment", payload, ServedKey.class).enrolment();
      default -> Json.read("enrolment", payload, OwnCard.class).enrolment();
    };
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
