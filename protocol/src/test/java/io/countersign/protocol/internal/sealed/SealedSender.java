package io.countersign.protocol.internal.sealed;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.internal.sealed.SessionKeys.Header;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.time.InstantSource;

/** The sender's end of one session of sealed calls. Thread-safe until closed. */
public final class SealedSender implements AutoCloseable {
  private final SessionKeys keys;
  private final InstantSource clock;

  /**
   * @param ring the hash of record 0, in hex
   * @param recipient the recipient's name in the record
   * @param recipientKey its agreement key, as SubjectPublicKeyInfo
   */
  public SealedSender(String ring, String recipient, Octets recipientKey, InstantSource clock) {
    AgreementKey own = AgreementKey.fresh();
    this.keys = new SessionKeys(own, recipientKey, Octets.of(own.spki()), ring, recipient);
    this.clock = clock;
  }

  /** Returns the bytes to send. */
  public byte[] seal(Call call) {
    return keys.sealCall(Header.fresh(keys.sender(), clock.millis()), call);
  }

  /**
   * Opens the answer to a call.
   *
   * @param call the result of {@link #seal}
   * @throws SealedException unless the recipient accepted this call and gave this answer
   */
  public Answer open(byte[] call, byte[] answer) {
    SessionKeys.Timed opened = keys.openAnswer(Header.of(call), answer);
    if (opened.answer().status() == SessionKeys.WRONG_TIME) {
      throw new SealedException(
          "sealed:time",
          "the time at %s is %s, and here %s: correct the clock that is wrong"
              .formatted(keys.recipient(), Instant.ofEpochMilli(opened.time()), clock.instant()));
    }
    return opened.answer();
  }

  @Override
  public void close() {
    keys.own().close();
  }
}
