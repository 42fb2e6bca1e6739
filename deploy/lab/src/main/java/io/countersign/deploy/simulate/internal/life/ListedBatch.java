package io.countersign.deploy.simulate.internal.life;

import io.countersign.client.internal.SlicePlan;
import io.countersign.deploy.simulate.internal.site.BatchChecker;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.thresholdrsa.FrostNonces;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.List;

/** A batch of a {@link Life}, with the requests for its entries: alone, and in slices. */
final class ListedBatch {
  private final Requester requester;
  private final Ring.KeySet key;
  private final Errand batch;
  private final List<Errand> entries = new ArrayList<>();

  /** Lists some documents, and tells the checker of batches. */
  ListedBatch(Cast cast, List<Errand> documents) {
    this.requester = cast.requester();
    this.key = cast.site().world.known().ring().key(Client.KEY).orElseThrow();
    Batch list = Batch.of(documents.stream().map(ListedBatch::entryOf).toList());
    this.batch = requester.errand(Client.KEY, Batch.PURPOSE, "batch", list.encode());
    List<SigningRequest> requests = Mandate.of(batch.signed(), batch.content()).entries();
    List<BatchChecker.Entry> listed = new ArrayList<>();
    for (Errand document : documents) {
      Errand entry = requester.useOfMandate(requests.get(entries.size()), document.content());
      entries.add(entry);
      listed.add(
          new BatchChecker.Entry(
              entry.id(), document.signed().request().digest(), document.content()));
    }
    int valueBytes =
        KeyType.of(key).needsNonces() ? FrostNonces.ENTRY_BYTES : KeyType.signatureBytes(key);
    cast.site().checker.batches().lists(batch.id(), listed, valueBytes);
  }

  private static Batch.Entry entryOf(Errand document) {
    SigningRequest request = document.signed().request();
    return new Batch.Entry(
        document.name(),
        Purposes.DOCUMENT,
        request.alg(),
        document.content().length(),
        request.digest(),
        document.content(),
        request.subject());
  }

  /** Returns the request that people approve. */
  Errand errand() {
    return batch;
  }

  /** Returns the request for an entry alone. */
  Errand entry(int slot) {
    return entries.get(slot);
  }

  /** Returns what a coordinator sends to a device with a request for this slot. */
  Use use(int slot) {
    return new Use(batch.signed().jws().text(), batch.content(), slot);
  }

  /** Returns the groups in which the client asks for a range of slots. */
  List<List<Integer>> groups(int first, int end) {
    return SlicePlan.groups(key, requests(first, end)).stream()
        .map(group -> group.stream().map(index -> first + index).toList())
        .toList();
  }

  /** Returns the request for a group: the order for a slice, or that of its only entry. */
  Errand request(List<Integer> slots) {
    return slots.size() == 1 ? entry(slots.getFirst()) : order(slots, documents(slots));
  }

  /** Returns an order whose last document has the listed length, and one other bit. */
  Errand forgedOrder(List<Integer> slots) {
    List<Octets> documents = new ArrayList<>(documents(slots));
    byte[] changed = documents.removeLast().toByteArray();
    changed[changed.length - 1] ^= 1;
    documents.add(Octets.of(changed));
    return order(slots, documents);
  }

  private Errand order(List<Integer> slots, List<Octets> documents) {
    Octets content = SlicePlan.content(documents);
    int first = slots.getFirst();
    return requester.useOfMandate(
        SlicePlan.order(batch.signed(), first, requests(first, first + slots.size()), content),
        content);
  }

  private List<Octets> documents(List<Integer> slots) {
    return slots.stream().map(slot -> entry(slot).content()).toList();
  }

  private List<SigningRequest> requests(int first, int end) {
    return entries.subList(first, end).stream().map(one -> one.signed().request()).toList();
  }
}
