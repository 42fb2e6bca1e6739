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
 * The items of a batch. Together they may enclose 1,000 MiB, so a {@link Budget} leaves most long
 * documents out of the heap and the pending file. Each is made again from its input when it is
 * needed, and devices get the same bytes either way.
 *
 * @param kept the items as a budget or a pending file gave them
 */
public record BatchItems(List<Prepared> kept, Source source) {
  /** The key in an item's state that tells content that was left out from a bare digest. */
  private static final String LEFT_OUT = "content-in-input";

  /** Makes an item's bytes again. Several threads may call it at once. */
  @FunctionalInterface
  public interface Source {
    Optional<Octets> content(int slot, Prepared item) throws IOException;
  }

  /** The room for long documents in one batch. Not thread-safe. */
  public static final class Budget {
    /** Below this sum, a pending file is the same as an earlier release writes. */
    private static final long BYTES = 8L * 1024 * 1024;

    private long room;

    /**
     * @param batches the number of batches that the command holds at once
     */
    public Budget(int batches) {
      room = BYTES / batches;
    }

    /** Returns the item, without its content if that is long and finds no room. */
    public Prepared keep(Prepared item) {
      ToBeSigned bytes = item.toBeSigned();
      if (!mayLeaveOut(bytes)) {
        return item;
      }
      if (bytes.size() <= room) {
        room -= bytes.size();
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

  /** Returns true for enclosed content that no batch's list holds. */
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

  /** Returns as much of each item as the batch's list is made from. */
  List<ToBeSigned> listed() {
    return kept.stream().map(Prepared::toBeSigned).toList();
  }

  /** Returns the number of bytes that an item's request encloses. */
  long enclosedBytes(int slot) {
    Prepared item = kept.get(slot);
    boolean enclosed =
        item.toBeSigned().content().isPresent() || item.state().containsKey(LEFT_OUT);
    return enclosed ? item.toBeSigned().size() : 0;
  }

  /**
   * Returns an item as it was prepared.
   *
   * @throws FormatException of kind {@code CHANGED} if its input no longer gives the same bytes
   */
  public Prepared whole(int slot) {
    Prepared item = kept.get(slot);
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
