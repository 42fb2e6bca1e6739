package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.key.AdminKey;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Map;

/**
 * The next unsigned configuration record for a change, in the earliest format that can hold it.
 * Version 1 is the whole {@link RingRecord}. Version 2 holds only the changes, and is used if the
 * whole record is too long, has version 2 content, or follows a version 2 record. Version 3 is used
 * from the first change of members or policy on, and a later one from the first caller who asks for
 * it.
 *
 * @param unsigned the document for the admin key to sign
 * @param version the format version that every node must be able to read
 * @param remaining how many more records the change needs, usually 0. Once this one is applied,
 *     create the next draft of the same change
 */
public record RecordDraft(Jws.Unsigned unsigned, int version, int remaining) {

  /**
   * Drafts the next record.
   *
   * @param content from {@link RingChange#configuration}; its sequence number and previous hash are
   *     taken from {@code ring}
   * @param earliest the earliest version to use; 1 unless the change needs rules of a later one
   * @param maxBytes the maximum size of a document that can be signed
   * @throws EvidenceException {@code ring-record} if the changes are too long for any number of
   *     records
   */
  public static RecordDraft of(Ring ring, Configuration content, int earliest, int maxBytes) {
    return of(ring, content, Map.of(), earliest, maxBytes);
  }

  /**
   * Like {@link #of(Ring, Configuration, int, int)}, for a change that needs the consent of keys.
   *
   * @param consents by key name, the signature of each of {@link OwnerConsent#needed}; in version
   *     4, what {@link OwnerConsent#proof} makes of it. From version 6, no bytes for each if they
   *     are to follow the signed record
   */
  public static RecordDraft of(
      Ring ring, Configuration content, Map<String, Octets> consents, int earliest, int maxBytes) {
    RingView view = ring.view();
    RingRecord wanted = content.record();
    int needed =
        Math.max(
            RingSuccession.versionFor(
                view, new Configuration(following(ring, wanted), content.policy())),
            RingView.keyFormatVersion(wanted.keys()));
    if (Math.max(earliest, needed) == RingRecord.VERSION) {
      Jws.Unsigned whole = RingChange.unsigned(ring, following(ring, wanted));
      if (whole.input().length() <= maxBytes) {
        return new RecordDraft(whole, RingRecord.VERSION, 0);
      }
    }
    int version = Math.max(ChangeRecord.VERSION, Math.max(earliest, needed));
    String changes =
        Json.writeAscii(
            version == ChangeRecord.VERSION
                ? RecordDelta.between(view.record, wanted)
                : ConfigurationDelta.between(view.configuration(), content).with(consents));
    int from = view.pending.carriedOf(changes);
    int room = room(view, maxBytes);
    int to = endOfPart(changes, from, room);
    int remaining = 0;
    for (int at = to; at < changes.length(); at = endOfPart(changes, at, room)) {
      remaining++;
    }
    ChangeRecord part =
        new ChangeRecord(
            version,
            view.record.ring(),
            view.record.sequence() + 1,
            view.hash.hex(),
            remaining == 0 ? wanted.issued() : view.record.issued(),
            changes.length(),
            from,
            changes.substring(from, to));
    return new RecordDraft(unsigned(view, part), version, remaining);
  }

  /** Returns the same content, renumbered to follow the current record. */
  public static RingRecord following(Ring ring, RingRecord wanted) {
    return RingSuccession.following(ring.view(), wanted);
  }

  private static Jws.Unsigned unsigned(RingView view, ChangeRecord record) {
    return AdminKey.of(view.swa()).unsigned(RingRecord.TYPE, Json.write(record));
  }

  /**
   * Returns the payload bytes available for changes, assuming the longest values in all other
   * fields.
   */
  private static int room(RingView view, int maxBytes) {
    ChangeRecord frame =
        new ChangeRecord(
            ChangeRecord.VERSION,
            view.record.ring(),
            Long.MAX_VALUE,
            view.hash.hex(),
            Long.MAX_VALUE,
            ChangeRecord.MAX_LENGTH,
            ChangeRecord.MAX_LENGTH - 1,
            "{");
    int room = (maxBytes - unsigned(view, frame).input().length()) / 4 * 3;
    if (room < 2) {
      throw new IllegalArgumentException("no record fits into " + maxBytes + " bytes");
    }
    return room;
  }

  /**
   * Returns the end index of the part that fits. Quotes and backslashes take two bytes in a JSON
   * string.
   */
  private static int endOfPart(String changes, int from, int room) {
    int left = room;
    for (int at = from; at < changes.length(); at++) {
      char c = changes.charAt(at);
      left -= c == '"' || c == '\\' ? 2 : 1;
      if (left < 0) {
        return at;
      }
    }
    return changes.length();
  }
}
