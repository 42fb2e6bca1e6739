package io.countersign.agent.internal.delegation;

import io.countersign.agent.internal.delegation.DeskCalls.KeyWanted;
import io.countersign.agent.internal.held.ClearKey;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Wraps and opens copies. A key-encrypting key serves one use, and travels under a one-time key
 * that is erased with it, so neither a recorded call nor the idle node's memory opens a copy. Not
 * thread-safe.
 */
final class Copies {
  private static final int KEK_BYTES = 32;

  private final String node;
  private final SecureRandom random = new SecureRandom();
  private final Map<String, AgreementKey> recipients = new HashMap<>();

  Copies(String node) {
    this.node = node;
  }

  /** Wraps a key under a fresh key-encrypting key, which only these people's cards can decrypt. */
  Copy wrap(Copy copy, ClearKey key, List<String> people, Ring ring) {
    Octets context = DeskCalls.context(ring, node, copy.id());
    byte[] kek = new byte[KEK_BYTES];
    random.nextBytes(kek);
    try {
      Map<String, SealedBox> boxes = new TreeMap<>();
      for (String name : people) {
        Enrolment card = Enrolment.verified(ring.policy().person(name).orElseThrow().enrolment());
        boxes.put(name, SealedBox.seal(Octets.ofHex(card.agreementKey()), context, kek));
      }
      return copy.with(new Copy.Wrapping(key.wrap(kek, context.toByteArray()), boxes));
    } finally {
      Arrays.fill(kek, (byte) 0);
    }
  }

  /** Returns the question that makes a person's card supply the key-encrypting key. */
  KeyWanted ask(Copy copy, String person) {
    SealedBox box = copy.key().boxes().get(person);
    if (box == null) {
      throw DeskClient.notShared(person, copy.principal());
    }
    AgreementKey recipient = recipients.computeIfAbsent(copy.id(), id -> AgreementKey.fresh());
    return new KeyWanted(box, Octets.of(recipient.spki()));
  }

  /** Returns the key, which the caller closes; empty unless this answers the latest question. */
  Optional<ClearKey> open(Copy copy, SealedBox answer, Ring ring) {
    Octets context = DeskCalls.context(ring, node, copy.id());
    Optional<byte[]> kek =
        Optional.ofNullable(recipients.get(copy.id()))
            .filter(recipient -> !answer.equals(DeskCalls.NO_KEY))
            .flatMap(recipient -> answer.open(recipient, context));
    if (kek.isEmpty()) {
      return Optional.empty();
    }
    try {
      Optional<ClearKey> key =
          ClearKey.unwrap(copy.principal(), copy.key().wrapped(), kek.get(), context.toByteArray());
      // Anyone can send a wrong key, which must not cancel a delegate's open question.
      key.ifPresent(opened -> forget(copy));
      return key;
    } finally {
      Arrays.fill(kek.get(), (byte) 0);
    }
  }

  void forget(Copy copy) {
    Optional.ofNullable(recipients.remove(copy.id())).ifPresent(AgreementKey::close);
  }
}
