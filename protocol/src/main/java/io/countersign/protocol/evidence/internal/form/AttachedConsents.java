package io.countersign.protocol.evidence.internal.form;

import static java.util.stream.Collectors.joining;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes and verifies the owner consents that follow a configuration record's JWS, each as a tilde
 * and hex digits. They are outside the signed payload, so that administrators can approve the
 * record while the keys' owners still decide. Each covers the whole change, and no node applies the
 * record without them.
 */
public final class AttachedConsents {
  /** Maximum length of a record's signing input and its consents, which one message must hold. */
  public static final int MAX_CHARS = 1 << 20;

  private static final String SEPARATOR = "~";

  private AttachedConsents() {}

  /** Returns the suffix for results of {@link OwnerConsent#proof}, in the order of the keys. */
  public static String suffix(List<Octets> proofs) {
    return proofs.stream().map(proof -> SEPARATOR + proof.hex()).collect(joining());
  }

  /** Returns true for a suffix, which a coordinator sends to devices among the approvals. */
  public static boolean isSuffix(String text) {
    return text.startsWith(SEPARATOR);
  }

  /** Returns a record's JWS or signing input, without any suffix. */
  public static String strip(String text) {
    int at = text.indexOf(SEPARATOR);
    return at < 0 ? text : text.substring(0, at);
  }

  /**
   * Requires that a record, signed or not, is followed by exactly these consents.
   *
   * @param before the ring before that record
   * @return their proofs, in the same order
   * @throws EvidenceException {@code ring-record:consent}
   */
  public static List<Octets> require(Ring before, List<OwnerConsent> consents, String text) {
    String[] parts = text.split(SEPARATOR, consents.size() + 2);
    if (parts.length > consents.size() + 1) {
      throw new EvidenceException(OwnerConsent.CHECK, "it carries a consent that it does not need");
    }
    int signatureAt = parts[0].indexOf('.', parts[0].indexOf('.') + 1);
    int signature = signatureAt < 0 ? 0 : parts[0].length() - signatureAt;
    if (!consents.isEmpty() && text.length() - signature > MAX_CHARS) {
      throw new EvidenceException(
          OwnerConsent.CHECK, "with its consents, it has over " + MAX_CHARS + " characters");
    }
    List<Octets> proofs = new ArrayList<>();
    for (int i = 1; i <= consents.size(); i++) {
      String hex = i < parts.length ? parts[i] : "";
      consents.get(i - 1).requireProof(before, hex);
      proofs.add(Octets.ofHex(hex));
    }
    return proofs;
  }
}
