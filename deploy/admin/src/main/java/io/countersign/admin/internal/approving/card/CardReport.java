package io.countersign.admin.internal.approving.card;

import io.countersign.agent.internal.CardLocation;
import io.countersign.agent.internal.PublicCard;
import io.countersign.deploy.client.internal.HeldLocation;
import io.countersign.deploy.client.internal.HeldState;
import io.countersign.protocol.ceremony.HashWords;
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
 * @param heldAt the nodes that hold its keys; their state is empty for an enrolment
 */
public record CardReport(
    String name,
    String serial,
    int bits,
    String fingerprint,
    String words,
    List<HeldState> heldAt) {
  public static CardReport of(Enrolment enrolment) {
    return new CardReport(
        enrolment.name(),
        Ring.serial(enrolment.publicKey()),
        enrolment.publicKey().getModulus().bitLength(),
        enrolment.fingerprint().hex(),
        HashWords.of(enrolment),
        enrolment.heldAt().isEmpty()
            ? List.of()
            : List.of(new HeldState(enrolment.heldAt(), enrolment.service(), "", 0, 0)));
  }

  public static CardReport of(PublicCard card) {
    if (card.agreementKey().isEmpty()) {
      int bits = card.userKey().getModulus().bitLength();
      return new CardReport(card.name(), Ring.serial(card.userKey()), bits, "", "", List.of());
    }
    // The fingerprint depends on neither the chain nor the time.
    String agreement = hex(card.agreementKey().get());
    return of(
        new Enrolment(
            Enrolment.VERSION, card.name(), hex(card.userKey()), agreement, List.of(), 1));
  }

  /** Adds what the nodes of a server-held card say about its keys. */
  public CardReport at(CardLocation location) {
    if (!(location instanceof HeldLocation held)) {
      return this;
    }
    List<HeldState> states = held.nodes().stream().map(at -> HeldState.of(at, serial)).toList();
    return new CardReport(name, serial, bits, fingerprint, words, states);
  }

  private static String hex(PublicKey key) {
    return HexFormat.of().formatHex(key.getEncoded());
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add("name    " + name);
    lines.add("serial  " + serial);
    lines.add("keys    RSA-" + bits + (words.isEmpty() ? "" : " to sign, P-256 for key agreement"));
    heldAt.forEach(copy -> lines.add("held    " + copy.text(name)));
    if (!words.isEmpty()) {
      int half = words.length() / 2;
      lines.add("words   " + words.substring(0, half));
      lines.add("        " + words.substring(half + 1));
    }
    return lines;
  }
}
