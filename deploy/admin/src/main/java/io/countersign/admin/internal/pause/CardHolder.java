package io.countersign.admin.internal.pause;

import io.countersign.admin.internal.inbox.Approver;
import io.countersign.client.internal.Ticker;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;

/** A person with an open card and a way to the coordinator. */
record CardHolder(
    Ring ring, String name, String serial, Jws.Signer card, PauseCalls calls, Ticker ticker) {
  static CardHolder of(Approver person) {
    return new CardHolder(
        person.ring(),
        person.name(),
        person.card().serial(),
        person.card()::sign,
        PauseCalls.of(person.inbox()),
        Ticker.SYSTEM);
  }
}
