package io.countersign.deploy.console.internal;

import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.OwnRecord;
import io.countersign.sheets.internal.changes.History;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The ring's records, fetched for a signed-in caller and verified here. Thread-safe. */
final class VerifiedRecords {
  /** Supplies records, which need not be trusted. */
  @FunctionalInterface
  interface Source {
    /**
     * Returns some records from that number on; none if there are no more.
     *
     * @throws io.countersign.deploy.web.internal.Refusal if the caller is not signed in
     */
    List<String> from(long sequence, WebRoute.Call caller) throws IOException, InterruptedException;
  }

  private final Octets pin;
  private final Source source;
  private @Nullable History history;

  VerifiedRecords(Octets pin, Source source) {
    this.pin = pin;
    this.source = source;
  }

  synchronized Ring ring(WebRoute.Call caller) throws IOException, InterruptedException {
    return current(caller).ring();
  }

  synchronized List<History.Entry> entries(WebRoute.Call caller)
      throws IOException, InterruptedException {
    return current(caller).entries();
  }

  /** Verifies a request to describe. The page decides whether an earlier record may count. */
  OwnRecord verify(String request, Ring ring, WebRoute.Call caller)
      throws IOException, InterruptedException {
    try {
      return new OwnRecord(SignedRequest.verified(request, ring), ring);
    } catch (EvidenceException e) {
      return underEarlier(request, ring.sequence(), caller).orElseThrow(() -> e);
    }
  }

  private synchronized Optional<OwnRecord> underEarlier(
      String request, long count, WebRoute.Call caller) throws IOException, InterruptedException {
    List<String> texts = new ArrayList<>();
    for (boolean more = true; more && texts.size() < count; ) {
      more = texts.addAll(source.from(texts.size(), caller));
    }
    return texts.isEmpty() ? Optional.empty() : OwnRecord.find(request, texts, pin);
  }

  private History current(WebRoute.Call caller) throws IOException, InterruptedException {
    List<String> texts;
    do {
      texts = source.from(history == null ? 0 : history.ring().sequence() + 1, caller);
      for (String text : texts) {
        if (history == null) {
          history = new History(text, pin);
        } else {
          history.add(text);
        }
      }
    } while (!texts.isEmpty());
    if (history == null) {
      throw new EvidenceException("ring-record:sequence", "the node withholds record 0");
    }
    return history;
  }
}
