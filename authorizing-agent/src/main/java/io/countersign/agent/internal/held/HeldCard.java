package io.countersign.agent.internal.held;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.CardException;
import io.countersign.agent.internal.PinHash;
import io.countersign.agent.internal.PublicCard;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.engine.KeyWrap;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A session with a {@link SmallCard}. It makes one call at a time and none after a wrong PIN, so a
 * typing error costs one try. It turns to the next copy if a node cannot serve. Failures are {@link
 * CardException}s. Thread-safe.
 */
public final class HeldCard implements ApproverCard {
  /** Each stale answer means that another session of this card was served. */
  private static final int MAX_STALE = 50;

  /** The place where the card's state is kept. */
  @FunctionalInterface
  public interface Store {
    /** Applies a change to the current state, atomically. */
    void update(UnaryOperator<SmallCard> change);
  }

  private final PublicCard shown;
  private final HeldTransport transport;
  private final Store store;
  private final byte[] pinHash;
  private final Map<String, Octets> challenges = new HashMap<>();
  private SmallCard card;

  /** The node that answered last, and is asked first. */
  private String preferred = "";

  private @Nullable String ended;

  private HeldCard(SmallCard card, byte[] pinHash, HeldTransport transport, Store store) {
    this.shown = card.publicData();
    this.card = card;
    this.pinHash = pinHash;
    this.transport = transport;
    this.store = store;
  }

  /** Has a node generate and hold the keys of a new card. */
  public static SmallCard create(
      String name,
      String node,
      String invitation,
      char[] pin,
      PinHash hash,
      HeldTransport transport) {
    byte[] pinHash = hash.derive(pin);
    Octets masked = Derivations.random();
    Octets chain = Derivations.random();
    SmallCard.Copy copy = new SmallCard.Copy(node, Derivations.random(), 0);
    byte[] kek = Derivations.xor(pinHash, masked);
    try {
      Setup setup = Setup.seal(nodeKey(transport, node), kek, copy.authKey(), chain, 0);
      byte[] message = Json.write(new Setup.Creation(name, invitation, setup));
      Octets result = ask(transport, node, HeldCall.plain(HeldCall.CREATE, "", message)).result();
      Setup.Created keys = read(node, result.toByteArray(), Setup.Created.class);
      return new SmallCard(
          name,
          keys.userKey(),
          keys.agreementKey(),
          hash,
          masked,
          Octets.EMPTY,
          chain,
          0,
          List.of(copy));
    } finally {
      Arrays.fill(kek, (byte) 0);
      Arrays.fill(pinHash, (byte) 0);
    }
  }

  /** Starts a session. The PIN is checked by the first use. */
  public static HeldCard open(SmallCard card, char[] pin, HeldTransport transport, Store store) {
    return new HeldCard(card, card.pin().derive(pin), transport, store);
  }

  /** Returns the state of a key at a node. */
  public static HeldAnswer status(HeldTransport transport, String node, String serial) {
    return exchange(transport, node, HeldCall.plain(HeldCall.STATUS, serial, new byte[0]));
  }

  /** Unlocks a key at a node with signed {@link UnlockStatement}s. */
  public static void unlock(
      HeldTransport transport, String node, String serial, List<String> statements) {
    byte[] message = Json.write(new UnlockStatement.All(statements));
    var _ = ask(transport, node, HeldCall.plain(HeldCall.UNLOCK, serial, message));
  }

  @Override
  public String name() {
    return shown.name();
  }

  @Override
  public RSAPublicKey publicKey() {
    return shown.userKey();
  }

  /** Has a node check the PIN, which also confirms a PIN change. */
  public void verifyPin() {
    var _ = use(HeldCall.VERIFY, new byte[0]);
  }

  @Override
  public byte[] sign(byte[] message) {
    byte[] signature = use(HeldCall.SIGN, message);
    if (!RecordKeys.verifyRs256(publicKey(), message, signature)) {
      throw new CardException(
          "the node that holds the key of " + name() + " sent a wrong signature");
    }
    return signature;
  }

  @Override
  public Optional<Agreement> agreement() {
    return Optional.of(
        ClearKey.agreement(
            (ECPublicKey) shown.agreementKey().orElseThrow(), peer -> use(HeldCall.AGREE, peer)));
  }

  /** Returns the first of these nodes that accepts the PIN. */
  public synchronized String firstServing(List<String> nodes) {
    List<String> known = nodes.stream().filter(card.nodes()::contains).toList();
    if (known.isEmpty()) {
      throw new CardException("none of " + nodes + " has a copy of the key of " + name());
    }
    var _ = use(HeldCall.VERIFY, new byte[0], known);
    return preferred;
  }

  /** Passes a payload and the clear key to a node's {@link HeldKeyService.Hooks#delegate}. */
  public synchronized byte[] delegate(String node, byte[] payload) {
    if (!card.nodes().contains(node)) {
      throw new CardException(node + " has no copy of the key of " + name());
    }
    return use(HeldCall.DELEGATE, payload, List.of(node));
  }

  /** Gives another node its own copy (P7). The record must already list that node for this card. */
  public synchronized void copyTo(String node) {
    Octets nodeKey = nodeKey(transport, node);
    verifyPin();
    SmallCard.Copy copy = new SmallCard.Copy(node, Derivations.random(), 0);
    byte[] kek = Derivations.xor(pinHash, card.masked());
    Setup setup = Setup.seal(nodeKey, kek, copy.authKey(), card.chain(), card.change());
    Arrays.fill(kek, (byte) 0);
    byte[] parcel = use(HeldCall.EXPORT, Json.write(new Setup.Export(node, setup.hash())));
    byte[] message =
        Json.write(new Setup.Import(name(), read(preferred, parcel, Setup.Parcel.class), setup));
    var _ = ask(transport, node, HeldCall.plain(HeldCall.IMPORT, serial(), message));
    card = card.with(copy);
    store.update(stored -> stored.with(copy));
  }

  private synchronized byte[] use(String op, byte[] message) {
    return use(
        op,
        message,
        card.nodes().stream()
            .sorted(Comparator.comparing(node -> !node.equals(preferred)))
            .toList());
  }

  private byte[] use(String op, byte[] message, List<String> nodes) {
    List<String> reasons = new ArrayList<>();
    Throwable lost = null;
    for (String node : nodes) {
      if (ended != null) {
        throw new CardException(ended);
      }
      Exchange done;
      try {
        done = callUntilFresh(HeldCall.plain(op, serial(), message), node);
      } catch (CardException unreachable) {
        reasons.add(String.valueOf(unreachable.getMessage()));
        lost = unreachable.getCause();
        continue;
      }
      if (done.answer().is(HeldAnswer.OK)) {
        preferred = node;
        return result(node, done);
      }
      String reason = reason(node, done.answer());
      reasons.add(reason);
      if (done.answer().is(HeldAnswer.WRONG_PIN)) {
        note(node, done.answer(), UnaryOperator.identity());
        ended =
            card.awaitsConfirmation()
                ? reason + ". If the old PIN was mistyped in 'card pin', the old PIN still applies"
                : reason;
        throw new CardException(ended);
      }
    }
    throw new CardException(String.join("; ", reasons), lost);
  }

  private record Exchange(HeldCall call, HeldAnswer answer) {}

  /** A session's first call has no random number, and learns it from the stale answer. */
  private Exchange callUntilFresh(HeldCall plain, String node) {
    for (int stale = 0; ; stale++) {
      HeldCall call =
          card.call(plain, copy(node), challenges.getOrDefault(node, Octets.EMPTY), pinHash);
      HeldAnswer answer = exchange(transport, node, call);
      challenges.put(node, answer.challenge());
      if (!answer.is(HeldAnswer.STALE) || stale == MAX_STALE) {
        return new Exchange(call, answer);
      }
    }
  }

  private SmallCard.Copy copy(String node) {
    return card.copies().get(card.nodes().indexOf(node));
  }

  private byte[] result(String node, Exchange done) {
    Octets pad = done.answer().pad();
    if (pad.length() != 0 && pad.length() != card.former().length()) {
      throw new CardException(node + " sent a malformed answer");
    }
    SmallCard used = card;
    byte[] kek = Derivations.xor(pinHash, used.confirmed(pad).masked());
    try (DerivedKey key = DerivedKey.of(kek);
        DerivedKey resultKey = Derivations.resultKey(key, done.call().id())) {
      byte[] result =
          KeyWrap.open(resultKey, Octets.EMPTY, done.answer().result())
              .orElseThrow(() -> new CardException(node + " sent an answer that is not authentic"));
      // Another process may have changed the PIN meanwhile; this answer does not confirm that.
      note(
          node,
          done.answer(),
          state ->
              state.masked().equals(used.masked()) && state.former().equals(used.former())
                  ? state.confirmed(pad)
                  : state);
      return result;
    } finally {
      Arrays.fill(kek, (byte) 0);
    }
  }

  private void note(String node, HeldAnswer answer, UnaryOperator<SmallCard> also) {
    SmallCard.Copy seen = new SmallCard.Copy(node, copy(node).authKey(), answer.counter());
    card = also.apply(card).with(seen);
    store.update(stored -> also.apply(stored).with(seen));
  }

  private static Octets nodeKey(HeldTransport transport, String node) {
    return ask(transport, node, HeldCall.plain(HeldCall.NODE, "", new byte[0])).result();
  }

  private static HeldAnswer ask(HeldTransport transport, String node, HeldCall call) {
    HeldAnswer answer = exchange(transport, node, call);
    if (!answer.is(HeldAnswer.OK)) {
      throw new CardException(reason(node, answer));
    }
    return answer;
  }

  /** Repeats a call once if its answer is lost. The node then gives the same answer. */
  private static HeldAnswer exchange(HeldTransport transport, String node, HeldCall call) {
    byte[] json = Json.write(call);
    for (boolean last = false; ; last = true) {
      try {
        return read(node, transport.post(node, json), HeldAnswer.class);
      } catch (IOException e) {
        if (last) {
          throw new CardException(Causes.of(e), e);
        }
      }
    }
  }

  private static <T> T read(String node, byte[] json, Class<T> type) {
    try {
      return Json.read("answer", json, type);
    } catch (EvidenceException e) {
      throw new CardException(node + " sent a malformed answer", e);
    }
  }

  private static String reason(String node, HeldAnswer answer) {
    return node + ": " + answer.detail().replaceAll("[\\p{Cc}\\p{Cf}]", "?");
  }

  @Override
  public synchronized void close() {
    ended = "the card of " + name() + " was closed";
    Arrays.fill(pinHash, (byte) 0);
  }

  @Override
  public String toString() {
    return "Card[" + name() + "]";
  }
}
