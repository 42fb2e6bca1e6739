package io.countersign.client.internal;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.policy.SliceRule;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Divides a batch into the groups of entries that are asked for with one request. The groups follow
 * from the entries and their key, so every run on every machine makes the same requests.
 */
public final class SlicePlan {
  private static final Octets PREFIX = Octets.of(Slice.PREFIX.getBytes(StandardCharsets.US_ASCII));

  private SlicePlan() {}

  /**
   * Returns the slots of each group, in order. A group of one is a single request.
   *
   * @param entries the request of each slot, in the form in which it is sent
   */
  public static List<List<Integer>> groups(Ring.KeySet key, List<SigningRequest> entries) {
    List<List<Integer>> groups = new ArrayList<>();
    // Negative room makes the next entry begin a new group.
    long freeBytes = -1;
    long freeChars = -1;
    for (int slot = 0; slot < entries.size(); slot++) {
      SigningRequest entry = entries.get(slot);
      boolean taken = SliceRule.takes(key, entry);
      long bytes = isEnclosed(entry) ? entry.size() : 0;
      // Every id is as long as this one.
      int chars = Slice.Line.of(PREFIX.sha256(), entry).text().length();
      if (!taken
          || bytes > freeBytes
          || chars > freeChars
          || groups.getLast().size() == Slice.MAX_ENTRIES) {
        groups.add(new ArrayList<>());
        freeBytes = taken ? Wire.MAX_CONTENT - PREFIX.length() : -1;
        freeChars = Slice.MAX_LOGGED;
      }
      groups.getLast().add(slot);
      freeBytes -= bytes;
      freeChars -= chars;
    }
    return groups;
  }

  static boolean isEnclosed(SigningRequest entry) {
    return entry.form().equals(SigningRequest.FORM_CONTENT);
  }

  /** Returns an order's content, from the document of each entry that encloses one. */
  public static Octets content(List<Octets> documents) {
    return Octets.join(Stream.concat(Stream.of(PREFIX), documents.stream()).toList());
  }

  /** Returns the unsigned order for the entries from the slot {@code first} on. */
  public static SigningRequest order(
      SignedRequest batch, int first, List<SigningRequest> entries, Octets content) {
    long enclosed = 0;
    for (int i = 0; i < entries.size(); i++) {
      enclosed |= isEnclosed(entries.get(i)) ? 1L << i : 0;
    }
    SigningRequest any = entries.getFirst();
    return new SigningRequest(
        SigningRequest.VERSION,
        any.key(),
        RequestKind.SLICE.purpose(),
        any.alg(),
        any.mode(),
        DocumentDigests.hash(any.algorithm().hashAlgorithm(), content.toByteArray()).hex(),
        content.length(),
        Slice.name(batch.id(), first, entries.size()),
        SigningRequest.FORM_CONTENT,
        any.requester(),
        any.notBefore(),
        any.notAfter(),
        Mandate.nonce(batch.id(), enclosed));
  }
}
