package io.countersign.client.internal;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.client.ClientException;
import io.countersign.client.RequestStatus;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

/**
 * Has the entries of an approved batch signed, in slices where they allow it. If the coordinator or
 * the devices refuse a slice, its entries are sent alone: each then gets its own signature, or its
 * own reason.
 */
final class BatchCollector {
  /** The most requests in progress. With many, nodes send and sync them together. */
  private static final int MOST_AT_ONCE = 64;

  private static final int LEAST_AT_ONCE = 8;

  /** An entry that is sent alone takes a connection, whose handshake pays only over several. */
  private static final int ENTRIES_PER_CONNECTION = 8;

  /** Slices and long documents in progress. More would exceed a requester's quota of uploads. */
  private static final int UPLOADS = 6;

  /** How many more times to wait for a slice that the coordinator is still working on. */
  private static final int EXTRA_WAITS = 8;

  /** The start of the reason for a request that too many devices have refused. */
  private static final String TOO_FEW_DEVICES = "fewer than ";

  private final RingAccess access;
  private final SignedRequest batch;
  private final BatchItems items;
  private final Answer approved;
  private final Instant deadline;
  private final List<SigningRequest> entries;
  private final Semaphore uploads = new Semaphore(UPLOADS, /* fair= */ true);

  /** True once a request could not be finished, after which the others do not wait. */
  private volatile boolean stalled;

  BatchCollector(
      RingAccess access, Mandate mandate, BatchItems items, Answer approved, Instant deadline) {
    this.access = access;
    this.batch = mandate.parent();
    this.items = items;
    this.approved = approved;
    this.deadline = deadline;
    this.entries =
        IntStream.range(0, mandate.entries().size())
            .mapToObj(slot -> mandate.entries().get(slot).enclosing(items.isEnclosed(slot)))
            .toList();
  }

  /** Returns each entry's answer, and hands it over as soon as those before it have theirs. */
  List<Optional<Answer>> collect(Batches.Listener each) throws InterruptedException {
    ExecutorService threads =
        Executors.newFixedThreadPool(
            Math.clamp(entries.size() / ENTRIES_PER_CONNECTION, LEAST_AT_ONCE, MOST_AT_ONCE));
    try {
      List<List<Integer>> groups = SlicePlan.groups(access.keySet(batch.request().key()), entries);
      Iterator<Future<List<Answer>>> started = start(groups, threads).iterator();
      List<Optional<Answer>> results = new ArrayList<>();
      for (List<Integer> slots : groups) {
        Future<List<Answer>> whole = started.next();
        boolean refused = whole.get().isEmpty();
        for (Future<List<Answer>> part :
            refused ? start(slots.stream().map(List::of).toList(), threads) : List.of(whole)) {
          for (Answer answer : part.get()) {
            each.answered(results.size(), answer);
            results.add(Optional.of(answer));
          }
        }
      }
      return results;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new IllegalStateException(e);
    } finally {
      threads.shutdownNow();
    }
  }

  private List<Future<List<Answer>>> start(List<List<Integer>> groups, ExecutorService threads) {
    return groups.stream().map(slots -> threads.submit(() -> sign(slots))).toList();
  }

  /** Returns the answers for a group's entries, or none if it is a slice that was refused. */
  private List<Answer> sign(List<Integer> slots) throws InterruptedException {
    SigningRequest first = entries.get(slots.getFirst());
    if (slots.size() == 1 && !(SlicePlan.isEnclosed(first) && first.size() > Batches.SHORT_BYTES)) {
      return List.of(signAlone(slots.getFirst()));
    }
    // The documents are read only now, so that a request that waits takes no memory.
    uploads.acquire();
    try {
      return slots.size() > 1 ? signSlice(slots) : List.of(signAlone(slots.getFirst()));
    } finally {
      uploads.release();
    }
  }

  private Answer signAlone(int slot) throws InterruptedException {
    Optional<Octets> document = items.restored(slot).toBeSigned().content();
    try {
      Answer answer = send(entries.get(slot), document, slot);
      if (!answer.status().hasEnded()) {
        stalled = true;
      }
      return answer;
    } catch (ClientException e) {
      requireRefusal(e);
      ObjectNode refused =
          view(approved)
              .put("state", "refused")
              .put("canSucceed", false)
              .put("reason", e.getMessage());
      return Answer.of(Json.write(describing(refused, entries.get(slot))));
    }
  }

  private List<Answer> signSlice(List<Integer> slots) throws InterruptedException {
    int first = slots.getFirst();
    Octets content =
        SlicePlan.content(
            slots.stream()
                .flatMap(slot -> items.restored(slot).toBeSigned().content().stream())
                .toList());
    List<SigningRequest> own = entries.subList(first, first + slots.size());
    Answer answer;
    try {
      answer = send(SlicePlan.order(batch, first, own, content), Optional.of(content), first);
    } catch (ClientException e) {
      requireRefusal(e);
      return List.of();
    }
    for (int i = 0;
        i < EXTRA_WAITS
            && !stalled
            && answer.status().state().equals("signing")
            && answer.status().missing().isEmpty();
        i++) {
      answer = access.submitter().follow(answer, Submitter.ENTRY_WAIT, seen -> {});
    }
    if (!answer.status().hasEnded()) {
      stalled = true;
    }
    // A veto, a cancellation or an expiry holds for each entry.
    boolean byDevices = answer.hasFailed() && answer.status().reason().startsWith(TOO_FEW_DEVICES);
    return byDevices ? List.of() : ofEntries(answer, slots);
  }

  private Answer send(SigningRequest request, Optional<Octets> content, int slot)
      throws InterruptedException {
    SignedRequest use = access.pending().sign(request);
    Duration left = Duration.between(Instant.now(), deadline);
    Duration wait = stalled ? Duration.ZERO : Collections.max(List.of(left, Submitter.ENTRY_WAIT));
    return access.submitter().sendEntry(use, content, batch.id().hex(), slot, wait);
  }

  /** Passes on any failure but the coordinator's refusal of this one request. */
  private void requireRefusal(ClientException failure) {
    if (failure.status() != Refusals.STATUS) {
      stalled = true;
      throw failure;
    }
  }

  /** Splits the answer for a slice into one for each entry. The caller verifies the signatures. */
  private List<Answer> ofEntries(Answer slice, List<Integer> slots) {
    ObjectNode view = view(slice);
    RequestStatus whole = slice.status();
    int length = slice.signature().length() / slots.size();
    List<Answer> answers = new ArrayList<>();
    for (int slot : slots) {
      Octets signature =
          slice.signature().range(answers.size() * length, (answers.size() + 1) * length);
      describing(view, entries.get(slot)).put("signature", signature.toByteArray());
      RequestStatus status =
          new RequestStatus(
              view.get("id").asText(),
              whole.state(),
              whole.missing(),
              whole.reason(),
              whole.canSucceed());
      answers.add(
          new Answer(
              status,
              signature,
              Octets.of(Json.write(view)),
              Optional.of(new Answer.InSlice(whole.id(), slot))));
    }
    return answers;
  }

  private static ObjectNode view(Answer answer) {
    return Json.readIgnoringUnknown("api", answer.json().toByteArray(), ObjectNode.class);
  }

  private static ObjectNode describing(ObjectNode view, SigningRequest request) {
    return view.put("id", Slice.id(request).hex())
        .put("name", request.name())
        .put("algorithm", request.alg())
        .put("digest", request.digest())
        .put("size", request.size());
  }
}
