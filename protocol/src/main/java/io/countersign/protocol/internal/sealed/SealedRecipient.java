package io.countersign.protocol.internal.sealed;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.internal.sealed.SessionKeys.Header;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The recipient's end of sealed calls. It accepts each call once, and only near its own time. It
 * remembers calls in memory, so a caller's authorization must not outlive the process either.
 * Thread-safe.
 */
public final class SealedRecipient {
  /** The most that a call's time may differ from the recipient's. */
  static final Duration WINDOW = Duration.ofMinutes(1);

  /**
   * Covers the window in both directions and the two minutes for which a sender waits, so that a
   * sender never sees "wrong time" for a call that took effect.
   */
  private static final Duration MEMORY = Duration.ofMinutes(4);

  private static final int REMEMBERED_MAX = 50_000;

  private final String ring;
  private final String name;
  private final AgreementKey key;
  private final InstantSource clock;
  private final int most;

  /** The time of acceptance by nonce, oldest first. */
  private final Map<Octets, Long> accepted = new LinkedHashMap<>();

  /** Answers opened calls. */
  @FunctionalInterface
  public interface Handler {
    /**
     * @param session the sender's ephemeral public key: the same for all calls of one session, and
     *     usable by no other sender
     */
    CompletionStage<Answer> answer(Call call, Octets session);
  }

  /**
   * @param ring the hash of record 0, in hex
   * @param name the recipient's name in the record
   * @param key its agreement key, which the caller keeps open
   */
  public SealedRecipient(String ring, String name, AgreementKey key, InstantSource clock) {
    this(ring, name, key, clock, REMEMBERED_MAX);
  }

  SealedRecipient(String ring, String name, AgreementKey key, InstantSource clock, int most) {
    this.ring = ring;
    this.name = name;
    this.key = key;
    this.clock = clock;
    this.most = most;
  }

  /**
   * Opens a call, passes it to the handler, and seals the answer. A call outside the time window
   * does not reach the handler: its answer tells the sender the time.
   *
   * @throws SealedException if the call cannot be opened, is a replay, or cannot be remembered
   */
  public CompletionStage<byte[]> serve(byte[] sealed, Handler handler) {
    Header header = Header.of(sealed);
    SessionKeys keys = new SessionKeys(key, header.sender(), header.sender(), ring, name);
    Call call = keys.openCall(header, sealed);
    CompletionStage<Answer> answer =
        accept(header)
            ? handler.answer(call, header.sender())
            : CompletableFuture.completedFuture(
                new Answer(SessionKeys.WRONG_TIME, "", Octets.EMPTY));
    return answer.thenApply(given -> keys.sealAnswer(header, clock.millis(), given));
  }

  /**
   * Frees the memory of a call that had no effect and would have none if it were replayed, so that
   * strangers cannot use it up.
   */
  public synchronized void forget(byte[] sealed) {
    accepted.remove(Header.of(sealed).nonce());
  }

  /** Remembers a call, unless its time is outside the window. */
  private synchronized boolean accept(Header header) {
    long now = clock.millis();
    Iterator<Long> oldest = accepted.values().iterator();
    while (oldest.hasNext() && oldest.next() < now - MEMORY.toMillis()) {
      oldest.remove();
    }
    if (accepted.containsKey(header.nonce())) {
      throw new SealedException("sealed:replayed", "this call was already used: seal a new one");
    }
    if (header.time() < now - WINDOW.toMillis() || header.time() > now + WINDOW.toMillis()) {
      return false;
    }
    if (accepted.size() >= most) {
      throw new SealedException(
          SealedException.BUSY, name + " has too many sealed calls: try again in a minute");
    }
    accepted.put(header.nonce(), now);
    return true;
  }
}
