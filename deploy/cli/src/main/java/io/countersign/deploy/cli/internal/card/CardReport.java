package io.countersign.deploy.cli.internal.card;

import io.countersign.agent.internal.PublicCard;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Ring;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * The public facts of a card, as text or JSON.
 *
 * @param fingerprint of its enrolment, in hex; empty, like the words, without an agreement key
 */
record CardReport(String name, String serial, int bits, String fingerprint, String words) {
  static CardReport of(Enrolment enrolment) {
    return new CardReport(
        enrolment.name(),
        Ring.serial(enrolment.publicKey()),
        enrolment.publicKey().getModulus().bitLength(),
        enrolment.fingerprint().hex(),
        EnrolmentFile.words(enrolment));
  }

  static CardReport of(PublicCard card) {
    if (card.agreementKey().isEmpty()) {
      int bits = card.userKey().getModulus().bitLength();
      return new CardReport(card.name(), Ring.serial(card.userKey()), bits, "", "");
    }
    // The fingerprint depends on neither the chain nor the time.
    String agreement = hex(card.agreementKey().get());
    return of(
        new Enrolment(
            Enrolment.VERSION, card.name(), hex(card.userKey()), agreement, List.of(), 1));
  }

  private static String hex(PublicKey key) {
    return HexFormat.of().formatHex(key.getEncoded());
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add("name    " + name);
    lines.add("serial  " + serial);
    lines.add("keys    RSA-" + bits + (words.isEmpty() ? "" : " to sign, P-256 for key agreement"));
    if (!words.isEmpty()) {
      int half = words.length() / 2;
      lines.add("words   " + words.substring(0, half));
      lines.add("        " + words.substring(half + 1));
    }
    return lines;
  }
}
