package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.client.Outcome;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.BatchRule;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Signs several documents with one approval. Each entry's request is derived from the batch's, so
 * any machine of the requester that has the latter can resume.
 */
public final class Batches {
  /** A longer document takes one of the few uploads that a coordinator allows a requester. */
  static final int SHORT_BYTES = 8 * 1024;

  /** The list is part of each entry's evidence, so it encloses little text. */
  private static final int MOST_TEXT_BYTES = 16 * 1024;

  private static final int OPENPGP_TRAILER_BYTES = 41;

  private static final Set<String> HOLD_THE_FILE = Set.of("raw", "sigstore", "dsse", "cosign");

  private Batches() {}

  /**
   * The state of a batch.
   *
   * @param uses by entry; empty for one that was not submitted, as while the batch is not approved.
   *     Signatures are not yet verified: see {@link Answer#verified}
   */
  public record Result(Answer parent, List<Optional<Answer>> uses) {
    public boolean allSigned() {
      return uses.stream().allMatch(use -> use.filter(Answer::isSigned).isPresent());
    }

    /** Returns every entry's verified answer, or else the first one that is not signed. */
    public Reply verified(PublicKey key, List<ToBeSigned> items) {
      List<Answer> signed = new ArrayList<>();
      for (int slot = 0; slot < items.size(); slot++) {
        Reply one = Reply.verified(uses.get(slot).orElse(parent), key, items.get(slot));
        if (!one.isDone()) {
          return one;
        }
        signed.add(one.answer());
      }
      return new Reply(Outcome.DONE, signed);
    }
  }

  /** Receives the answers for a batch's entries, in order, on the thread that runs the batch. */
  @FunctionalInterface
  public interface Listener {
    void answered(int slot, Answer use) throws InterruptedException;
  }

  /**
   * Returns the signed request for a new batch, which is neither stored nor sent.
   *
   * @throws FormatException if the items cannot form a batch
   * @throws ClientException if the key would refuse one of them
   */
  public static SignedRequest request(
      RingAccess access, String key, List<ToBeSigned> items, SigningOptions options) {
    SignedRequest request = uncheckedRequest(access, key, items, options);
    items.forEach(item -> requireSignable(access, key, item, options));
    return request;
  }

  /**
   * As {@link #request}, for items that each passed {@link #requireSignable} while it was whole.
   */
  public static SignedRequest uncheckedRequest(
      RingAccess access, String key, List<ToBeSigned> items, SigningOptions options) {
    boolean subjects =
        items.stream().anyMatch(item -> item.subject().isPresent()) && access.takesSubjects();
    byte[] list = list(items, subjects, /* texts= */ true).toByteArray();
    if (list.length > Mandate.MAX_BYTES) {
      throw new FormatException(
          "the list of this batch exceeds 1 MiB: sign fewer files at once; "
              + room(items.size(), list.length));
    }
    String name =
        "batch of " + items.size() + ": " + items.get(0).name() + (items.size() > 1 ? ", ..." : "");
    SignedRequest request =
        access.request(
            key, ToBeSigned.of(name, Batch.PURPOSE, items.get(0).algorithm(), list), options);
    requireBatchRule(request, Octets.of(list), items);
    return request;
  }

  /**
   * Applies the {@link BatchRule} to the items' bytes, which devices see only after approval.
   *
   * @throws ClientException if they would refuse one
   */
  static void requireBatchRule(SignedRequest request, Octets list, List<ToBeSigned> items) {
    try {
      Mandate batch = Mandate.of(request, list);
      for (int slot = 0; slot < items.size(); slot++) {
        BatchRule.require(batch, slot, items.get(slot).content());
      }
    } catch (EvidenceException e) {
      throw Refusals.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Applies the key's rule to a document. The list has only its digest, so the ring would do that
   * only after approval.
   *
   * @throws ClientException if the key would refuse it
   */
  public static void requireSignable(
      RingAccess access, String key, ToBeSigned item, SigningOptions options) {
    Ring.KeySet keySet = access.keySet(key);
    if (RequestKind.of(item.purpose()) == RequestKind.DOCUMENT
        && !keySet.record().signsAnything()) {
      Optional<SigningRule.Violation> violation =
          SigningRule.check(
              keySet, access.request(key, item, options), item.content().orElse(null));
      if (violation.isPresent()) {
        throw Refusals.of(item.name() + ": " + violation.get().detail());
      }
    }
  }

  /** Estimates how many entries of a list that is too long would fit, for an error message. */
  static String room(int entries, int listBytes) {
    return "about %d of these %d fit"
        .formatted((long) entries * Mandate.MAX_BYTES / listBytes, entries);
  }

  /**
   * Leaves the texts, and then the subjects of earlier formats, out if the list has no room for
   * them.
   */
  static Octets list(List<ToBeSigned> items, boolean subjects, boolean texts) {
    boolean few =
        texts
            && items.stream().filter(Batches::isOpenPgpText).mapToLong(ToBeSigned::size).sum()
                <= MOST_TEXT_BYTES;
    Octets list;
    try {
      list =
          Batch.of(
                  items.stream()
                      .map(item ->
                          entry(Subjects.asSent(item, subjects), few && isOpenPgpText(item)))
                      .toList())
              .encode();
    } catch (EvidenceException e) {
      throw new FormatException(String.valueOf(e.getMessage()));
    }
    if (few && list.length() > Mandate.MAX_BYTES) {
      return list(items, subjects, /* texts= */ false);
    }
    if (subjects
        && list.length() > Mandate.MAX_BYTES
        && items.stream().noneMatch(Subjects::isNeeded)) {
      return list(items, /* subjects= */ false, /* texts= */ false);
    }
    return list;
  }

  /**
   * Returns the list for a batch of a release. It encloses short texts while there is room, and
   * every comment of minisign, which nobody can make from a file.
   */
  static Octets releaseList(List<ToBeSigned> items, boolean subjects) {
    List<Batch.Entry> entries = new ArrayList<>();
    long room = MOST_TEXT_BYTES;
    for (ToBeSigned item : items) {
      boolean text = item.size() <= room && (isOpenPgpText(item) || isPlainText(item));
      room -= text ? item.size() : 0;
      boolean comment =
          item.subject()
              .filter(file ->
                  file.parameters().entrySet().containsAll(Prepared.COMMENT_PART.entrySet()))
              .isPresent();
      entries.add(entry(Subjects.asSent(item, subjects), text || comment));
    }
    return Batch.of(entries).encode();
  }

  /** Returns true for a short text in a format whose signed bytes hold the file as it is. */
  private static boolean isPlainText(ToBeSigned item) {
    if (item.size() > SHORT_BYTES
        || item.subject().filter(file -> !HOLD_THE_FILE.contains(file.format())).isPresent()) {
      return false;
    }
    byte[] bytes = item.content().orElse(Octets.EMPTY).toByteArray();
    return IntStream.range(0, bytes.length).allMatch(at -> bytes[at] != 0);
  }

  /**
   * Returns a batch with the list that its request was made from.
   *
   * @throws FormatException if the request is for other items
   */
  static Mandate mandate(SignedRequest parent, List<ToBeSigned> items) {
    long size = parent.request().size();
    try {
      if (ReleasePart.of(parent.request()).isEmpty()) {
        return Mandate.of(parent, listOfSize(items, size));
      }
      Octets list = releaseList(items, /* subjects= */ true);
      return Mandate.of(
          parent, list.length() == size ? list : releaseList(items, /* subjects= */ false));
    } catch (EvidenceException e) {
      throw new FormatException(
          FormatException.Kind.CHANGED, "the pending batch is for other files: " + e.getMessage());
    }
  }

  /** Returns the list of a pending batch, which an earlier release or ring may have shaped. */
  static Octets listOfSize(List<ToBeSigned> items, long size) {
    return Stream.of(true, false)
        .flatMap(subjects -> Stream.of(true, false).map(texts -> list(items, subjects, texts)))
        .filter(list -> list.length() == size)
        .findFirst()
        .orElse(Octets.EMPTY);
  }

  /**
   * Returns true for the signing input of a short text, such as a git tag or a list of checksums.
   */
  private static boolean isOpenPgpText(ToBeSigned item) {
    if (item.size() > SHORT_BYTES
        || !KeyType.of(item.algorithm()).signsDigest()
        || item.subject().filter(file -> file.parameters().containsKey("fingerprint")).isEmpty()) {
      return false;
    }
    byte[] bytes = item.content().orElse(Octets.EMPTY).toByteArray();
    return IntStream.range(0, bytes.length - OPENPGP_TRAILER_BYTES).allMatch(at -> bytes[at] != 0);
  }

  private static Batch.Entry entry(ToBeSigned item, boolean text) {
    // Approvers have no copy of what a signature over a key covers.
    Octets content =
        RequestKind.of(item.purpose()) == RequestKind.DOCUMENT
                && !text
                && !item.name().startsWith(KeySignatures.NAME)
            ? Octets.EMPTY
            : item.content().orElse(Octets.EMPTY);
    return new Batch.Entry(
        item.name(),
        item.purpose(),
        item.algorithm().label(),
        item.size(),
        item.digest().hex(),
        content,
        item.subject().orElse(null));
  }

  /**
   * Submits or resumes a batch, waits for its approval, and then has its entries signed.
   *
   * @param items those that the request was made from
   * @param seen receives each state of the batch that polling finds
   * @throws FormatException if the request is for other items
   */
  public static Result run(
      RingAccess access,
      SignedRequest parent,
      List<ToBeSigned> items,
      Duration wait,
      Consumer<Answer> seen)
      throws InterruptedException {
    return run(access, parent, BatchItems.of(items), wait, seen, (slot, use) -> {});
  }

  /** Does the same, and hands over each entry's answer while later ones are being signed. */
  public static Result run(
      RingAccess access,
      SignedRequest parent,
      BatchItems items,
      Duration wait,
      Consumer<Answer> seen,
      Listener each)
      throws InterruptedException {
    Mandate mandate = mandate(parent, items.listed());
    int count = items.stored().size();
    Duration allowed = access.coordinators().allow(wait);
    Instant deadline = Instant.now().plus(allowed);
    Answer batch =
        access.submitter().send(parent, Optional.of(mandate.content()), Map.of(), allowed, seen);
    if (!Submitter.isApproved(batch) && !batch.status().state().equals("completed")) {
      return new Result(batch, Collections.nCopies(count, Optional.empty()));
    }
    return new Result(
        batch, new BatchCollector(access, mandate, items, batch, deadline).collect(each));
  }
}
