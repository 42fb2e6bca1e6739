package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.internal.inventory.CertificateFacts;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * One certificate's index entry: its expiry, and hashes of its names and key. Changing the hashes
 * needs a new {@link IndexSegment#VERSION}, and an {@link ArchiveFile} keeps the earlier ones.
 */
final class IndexRow {
  private final long notAfter;
  private final long[] terms;

  IndexRow(CertificateFacts facts) {
    this.notAfter = facts.notAfter();
    this.terms =
        LongStream.concat(
                facts.allNames().mapToLong(IndexRow::term), LongStream.of(term(facts.subjectKey())))
            .sorted()
            .toArray();
  }

  private IndexRow(long notAfter, long[] terms) {
    this.notAfter = notAfter;
    this.terms = terms;
  }

  /** Returns the row of a stored entry, unless that is damaged. */
  static Optional<IndexRow> of(byte[] stored, Function<Octets, CertificateFacts> reader) {
    try {
      return Optional.of(new IndexRow(reader.apply(CaEntry.decode("an entry", stored).der())));
    } catch (IOException | IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }

  static IndexRow read(DataInput in) throws IOException {
    long notAfter = in.readLong();
    LongStream.Builder terms = LongStream.builder();
    for (int left = in.readInt(); left > 0; left--) {
      terms.add(in.readLong());
    }
    return new IndexRow(notAfter, terms.build().toArray());
  }

  void write(DataOutput out) throws IOException {
    out.writeLong(notAfter);
    out.writeInt(terms.length);
    for (long term : terms) {
      out.writeLong(term);
    }
  }

  /** Returns terms of which every match has one; none if the query needs none. */
  static List<Long> termsOf(CertificateQuery query) {
    if (!query.subjectKeys().isEmpty()) {
      return query.subjectKeys().stream().map(IndexRow::term).toList();
    }
    List<String> names = query.keyIds().isEmpty() ? query.names() : query.keyIds();
    return names.stream().map(IndexRow::term).toList();
  }

  private static long term(String name) {
    return term(Octets.of(CertificateFacts.folded(name).getBytes(StandardCharsets.UTF_8)).sha256());
  }

  private static long term(Octets hash) {
    return hash.asBuffer().getLong() & -IndexSegment.ROWS;
  }

  boolean hasTermsOf(IndexRow other) {
    return Arrays.equals(terms, other.terms);
  }

  long notAfter() {
    return notAfter;
  }

  /** Their low bits are zero, and leave room for the number of a row. */
  LongStream terms() {
    return Arrays.stream(terms);
  }

  /**
   * @param wanted {@link #termsOf} the query
   */
  boolean mayMatch(CertificateQuery query, List<Long> wanted) {
    return query.allowsEnd(notAfter)
        && (wanted.isEmpty()
            || wanted.stream().anyMatch(term -> Arrays.binarySearch(terms, term) >= 0));
  }
}
