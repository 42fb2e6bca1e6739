package io.countersign.client.internal;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The items of a batch, which is a list of documents that are approved together and signed one by
 * one. Their content may add up to 1,000 MiB, so a {@link Budget} leaves most long documents out of
 * the heap and out of the pending file, from which an interrupted command resumes. Such a document
 * is read again from its input when its turn comes, and devices get the same bytes either way.
 *
 * @param stored the items, some of them without their content
 * @param source reads the content that was left out
 */
public record BatchItems(List<Prepared> stored, Source source) {
  /** Marks an item whose content was left out, as opposed to one that only ever had a digest. */
  private static final String LEFT_OUT = "content-in-input";

  /** Reads an item's content again from its input. Several threads may call it at once. */
  @FunctionalInterface
  public interface Source {
    Optional<Octets> content(int slot, Prepared item) throws IOException;
  }

  /** Limits the bytes of long documents that one batch holds in memory. Not thread-safe. */
  public static final class Budget {
    /** Below this sum, a pending file is the same as an earlier release writes. */
    private static final long BYTES = 8L * 1024 * 1024;

    private long freeBytes;

    /**
     * @param batches the number of batches that the command holds at once
     */
    public Budget(int batches) {
      freeBytes = BYTES / batches;
    }

    /** Returns the item, without its content if that is long and exceeds the remaining budget. */
    public Prepared keep(Prepared item) {
      ToBeSigned bytes = item.toBeSigned();
      if (!mayLeaveOut(bytes)) {
        return item;
      }
      if (bytes.size() <= freeBytes) {
        freeBytes -= bytes.size();
        return item;
      }
      Map<String, String> state = new HashMap<>(item.state());
      state.put(LEFT_OUT, "true");
      return new Prepared(withContent(bytes, Optional.empty()), state, item.parameters());
    }
  }

  /** Returns items that are all in memory. */
  static BatchItems of(List<ToBeSigned> items) {
    return new BatchItems(
        items.stream().map(Prepared::new).toList(), (slot, item) -> item.toBeSigned().content());
  }

  /** Returns true for a document whose content is too long to be part of the batch's list. */
  public static boolean mayLeaveOut(ToBeSigned bytes) {
    return bytes.content().isPresent()
        && bytes.size() > Batches.SHORT_BYTES
        && RequestKind.of(bytes.purpose()) == RequestKind.DOCUMENT
        && !bytes.name().startsWith(KeySignatures.NAME);
  }

  /**
   * Returns a copy with other content, or none.
   *
   * @throws FormatException of kind {@code CHANGED} if the content has another digest
   */
  public static ToBeSigned withContent(ToBeSigned bytes, Optional<Octets> content) {
    try {
      return new ToBeSigned(
          bytes.name(),
          bytes.purpose(),
          bytes.algorithm(),
          bytes.size(),
          bytes.digest(),
          content,
          bytes.subject());
    } catch (IllegalArgumentException e) {
      throw changed(bytes, "has changed");
    }
  }

  /** Returns the items as stored, which is enough to make the list that approvers see. */
  List<ToBeSigned> listed() {
    return stored.stream().map(Prepared::toBeSigned).toList();
  }

  /** Returns true if an item's request encloses its document. */
  boolean isEnclosed(int slot) {
    Prepared item = stored.get(slot);
    return item.toBeSigned().content().isPresent() || item.state().containsKey(LEFT_OUT);
  }

  /**
   * Returns the item at an index of the batch, with its content read again if it was left out.
   *
   * @throws FormatException of kind {@code CHANGED} if its input no longer gives the same bytes
   */
  public Prepared restored(int slot) {
    Prepared item = stored.get(slot);
    Map<String, String> state = new HashMap<>(item.state());
    if (state.remove(LEFT_OUT) == null) {
      return item;
    }
    ToBeSigned bytes = item.toBeSigned();
    try {
      Octets content = source.content(slot, item).orElseThrow(() -> changed(bytes, "has changed"));
      return new Prepared(withContent(bytes, Optional.of(content)), state, item.parameters());
    } catch (IOException e) {
      throw changed(bytes, "has become unreadable (" + e.getMessage() + ")");
    }
  }

  private static FormatException changed(ToBeSigned bytes, String how) {
    return new FormatException(
        FormatException.Kind.CHANGED,
        "%s %s since the batch was made: restore it, and repeat the command"
            .formatted(bytes.name(), how));
  }
}
