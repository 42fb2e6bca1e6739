package io.countersign.coordinator.internal.ca;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.x509.CopyMessage.AskCopies;
import io.countersign.protocol.internal.x509.CopyMessage.CopiesKept;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Reads one signing device's copies of the certificates that a key has issued, and restores those
 * that the CA database lacks. A page is fetched in full only if it lists an unknown entry.
 */
final class CopyScan {
  private static final int CHAINS_MAX = 4;
  private static final int DAMAGED_MAX = 1000;

  private final CopyParties parties;
  private final String device;
  private final Ring.KeySet key;
  private final List<String> stored;
  private final Runnable onRestored;
  private final Set<String> damaged = new HashSet<>();
  private final BitSet copied = new BitSet();
  private final TreeMap<String, CopyLine> chains = new TreeMap<>();

  /**
   * True once a reused serial number is seen. Equal names then do not imply equal certificates, so
   * all pages are fetched.
   */
  private boolean ambiguous;

  private long pagesLeft = 4 * CopiesKept.MAX_BYTES / CopiesKept.PAGE_BYTES;

  /**
   * The outcome of a complete scan.
   *
   * @param size of the device's file
   * @param lacking the stored certificates of which the device has no copy
   * @param chains its latest chains for the key
   * @param damaged some names that it lists, and that the database still lacks
   */
  record Result(long size, List<String> lacking, List<CopyLine> chains, Set<String> damaged) {}

  /** The device says that it cannot store or read its copies. */
  static final class NotKept extends IllegalStateException {
    private static final long serialVersionUID = 1;
  }

  /**
   * Prepares a scan.
   *
   * @param stored the database's sorted names, from {@link CopiedEntries#names}
   */
  CopyScan(
      CopyParties parties,
      String device,
      Ring.KeySet key,
      List<String> stored,
      Runnable onRestored) {
    this.parties = parties;
    this.device = device;
    this.key = key;
    this.stored = stored;
    this.onRestored = onRestored;
  }

  static CopiesKept required(CopiesKept reply) {
    if (reply.size() < 0) {
      throw new NotKept();
    }
    return reply;
  }

  CompletionStage<Result> run() {
    return from(0, /* all= */ false)
        .thenCompose(size -> ambiguous ? from(0, /* all= */ true) : completedFuture(size))
        .thenApply(size ->
            new Result(
                size,
                IntStream.range(0, stored.size())
                    .filter(at -> !copied.get(at))
                    .mapToObj(stored::get)
                    .toList(),
                List.copyOf(chains.values()),
                Set.copyOf(damaged)));
  }

  private CompletionStage<Long> from(long position, boolean all) {
    if (pagesLeft-- == 0) {
      throw new NotKept();
    }
    return page(position, /* namesOnly= */ true)
        .thenCompose(page ->
            parties
                .search(database -> wanted(database, page, all))
                .thenCompose(
                    names -> names.isEmpty() ? completedFuture(true) : fetch(position, names))
                .thenCompose(done ->
                    page.next() >= page.size()
                        ? completedFuture(page.size())
                        : from(page.next(), all)));
  }

  private CompletionStage<CopiesKept> page(long position, boolean namesOnly) {
    return parties
        .call(device, id -> new AskCopies(id, key.name(), position, namesOnly))
        .thenApply(CopyScan::required);
  }

  private Set<String> wanted(CaDatabase database, CopiesKept page, boolean all) throws IOException {
    Set<String> wanted = new HashSet<>();
    for (String name : lines(page)) {
      int at = Collections.binarySearch(stored, name);
      if (at >= 0) {
        copied.set(at);
      }
      if (CopyLine.isChain(name)) {
        wanted.add(name);
      } else if (CopyLine.isCertificate(name)
          && (all || (at < 0 && !database.copied().has(key, name)))) {
        ambiguous |= CopyLine.entryOf(name).contains("x");
        wanted.add(name);
      }
    }
    return wanted;
  }

  /**
   * Fetches a page, and restores its named entries. Each is a separate task, so that other scans
   * and signing go on meanwhile.
   */
  private CompletionStage<Boolean> fetch(long position, Set<String> names) {
    return page(position, /* namesOnly= */ false)
        .thenCompose(page -> {
          CompletionStage<Boolean> last = completedFuture(true);
          for (String text : lines(page)) {
            Optional<CopyLine> line =
                CopyLine.parse(text).filter(one -> names.contains(one.name()));
            if (line.isPresent()) {
              last = last.thenCompose(before -> take(line.get()));
            }
          }
          return last.thenCompose(done -> parties.search(database -> noteDamaged(database, names)));
        });
  }

  private CompletionStage<Boolean> take(CopyLine line) {
    if (CopyLine.isChain(line.name())) {
      return parties.search(database -> noteChain(line));
    }
    return parties
        .search(database ->
            database.copied().certificate(key, line.name()).equals(Optional.of(line))
                ? Optional.<ReturnedCertificate>empty()
                : ReturnedCertificate.verified(key, CopyLine.typeOf(line.name()), line.value()))
        .thenCompose(returned ->
            returned.isEmpty()
                ? completedFuture(false)
                : parties.write(database -> restore(database, returned.get())));
  }

  private boolean restore(CaDatabase database, ReturnedCertificate returned) throws IOException {
    boolean restored = database.copied().restore(key, returned);
    if (restored) {
      onRestored.run();
    }
    return restored;
  }

  private boolean noteDamaged(CaDatabase database, Set<String> fetched) throws IOException {
    for (String name : fetched) {
      // The second certificate of a serial number may be stored under another name.
      if (damaged.size() < DAMAGED_MAX
          && CopyLine.isCertificate(name)
          && !CopyLine.entryOf(name).contains("x")
          && !database.copied().has(key, name)) {
        damaged.add(name);
      }
    }
    return true;
  }

  private boolean noteChain(CopyLine line) {
    try {
      KeyChain.decode(line.value()).requireOf(key);
    } catch (RuntimeException malformed) {
      return false;
    }
    chains.put(line.name(), line);
    if (chains.size() > CHAINS_MAX) {
      chains.pollFirstEntry();
    }
    return true;
  }

  private static List<String> lines(CopiesKept page) {
    return new String(page.lines().toByteArray(), StandardCharsets.ISO_8859_1).lines().toList();
  }
}
