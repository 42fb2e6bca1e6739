package io.countersign.protocol.internal.link;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The outcome of an exchange. Its keys depend on the suite, the product and the messages. */
public final class Session {
  private final Context context;
  private final @Nullable TerminalCertificate terminal;
  private final byte[] secret;
  private final byte[] transcript;

  Session(
      Context context, @Nullable TerminalCertificate terminal, byte[] secret, byte[]... messages) {
    this.context = context;
    this.terminal = terminal;
    this.secret = secret;
    this.transcript = Primitives.hash(messages);
  }

  public Suite suite() {
    return context.suite();
  }

  /** Returns the authenticated terminal; empty in anonymous suites and at the terminal's end. */
  public Optional<TerminalCertificate> terminal() {
    return Optional.ofNullable(terminal);
  }

  /** Returns 32 bytes for a ticket's MAC, which counts only if {@link Suite#allowsTicket}. */
  public byte[] ticketKey() {
    return key("ticket");
  }

  byte[] encrypt(byte[] delivery) {
    return Primitives.encrypt(key("delivery"), delivery, context.random());
  }

  Step.Done decrypt(byte[] delivery) {
    return new Step.Done(this, Primitives.decrypt(key("delivery"), delivery));
  }

  private byte[] key(String use) {
    return Primitives.hkdf(secret, transcript, context.label(use));
  }
}
