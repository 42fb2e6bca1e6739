package io.countersign.protocol.internal.link;

import java.time.Instant;

/** Both ends of one exchange. It has no state: the terminal's is in its {@link Step}. */
interface Mechanism {
  Step start(SuiteTerminal terminal, Context context, Instant now);

  byte[] answer(Incoming call, Context context);
}
