package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.RingRecord.AgentEntry;
import io.countersign.protocol.evidence.RingRecord.KeyEntry;
import io.countersign.protocol.evidence.RingRecord.PartyEntry;
import io.countersign.protocol.evidence.internal.form.Index;
import java.util.ArrayList;
import java.util.List;

/**
 * The difference between a configuration record and its predecessor: the content of a {@link
 * ChangeRecord}. A key entry without families keeps those of the entry that it replaces, so a key's
 * public data is written only once. Applying a delta checks no rules; {@link RingSuccession} checks
 * the result.
 */
record RecordDelta(
    Edits<PartyEntry> parties,
    Edits<AgentEntry> agents,
    Edits<KeyEntry> keys,
    Edits<GuardPolicy> guards) {

  /**
   * One new or changed entry of a list.
   *
   * @param at its position, from 0
   */
  record Edit<T>(int at, T entry) {}

  /**
   * The changes of one list.
   *
   * @param size length of the list afterwards
   * @param set ascending by position
   */
  record Edits<T>(int size, List<Edit<T>> set) {
    static <T> Edits<T> between(List<T> before, List<T> after) {
      List<Edit<T>> set = new ArrayList<>();
      Index.differing(before, after).forEach(at -> set.add(new Edit<>(at, after.get(at))));
      return new Edits<>(after.size(), set);
    }

    List<T> applyTo(List<T> before) {
      require(size >= 0, "a list has " + size + " entries");
      if (set.isEmpty() && size == before.size()) {
        return before;
      }
      List<T> after = new ArrayList<>(before.subList(0, Math.min(size, before.size())));
      int last = -1;
      for (Edit<T> edit : set) {
        require(
            edit.at() > last && edit.at() <= after.size(),
            "position " + edit.at() + " is out of order or beyond the end of its list");
        last = edit.at();
        if (edit.at() == after.size()) {
          after.add(edit.entry());
        } else {
          after.set(edit.at(), edit.entry());
        }
      }
      require(after.size() == size, "a list has " + after.size() + " entries, not " + size);
      return Index.edited(before, after);
    }
  }

  static RecordDelta between(RingRecord before, RingRecord after) {
    List<Edit<KeyEntry>> keys = new ArrayList<>();
    for (Edit<KeyEntry> edit : Edits.between(before.keys(), after.keys()).set()) {
      boolean known = edit.entry().families().equals(familiesAt(before, edit.at()));
      keys.add(known ? new Edit<>(edit.at(), with(edit.entry(), List.of())) : edit);
    }
    return new RecordDelta(
        Edits.between(before.parties(), after.parties()),
        Edits.between(before.agents(), after.agents()),
        new Edits<>(after.keys().size(), keys),
        Edits.between(before.guards(), after.guards()));
  }

  /**
   * Applies the delta and returns the full record.
   *
   * @param frame gives the result its sequence number, previous hash and time
   * @throws EvidenceException {@code ring-record} if a position does not exist
   */
  RingRecord applyTo(RingRecord before, RingRecord frame) {
    List<KeyEntry> entries = new ArrayList<>(keys.applyTo(before.keys()));
    for (int at = 0; at < entries.size(); at++) {
      if (entries.get(at).families().isEmpty()) {
        entries.set(at, with(entries.get(at), familiesAt(before, at)));
      }
    }
    return new RingRecord(
        RingRecord.VERSION,
        frame.ring(),
        frame.sequence(),
        frame.previous(),
        frame.issued(),
        parties.applyTo(before.parties()),
        agents.applyTo(before.agents()),
        entries,
        guards.applyTo(before.guards()));
  }

  private static List<PublicRecordEntry> familiesAt(RingRecord record, int at) {
    return at < record.keys().size() ? record.keys().get(at).families() : List.of();
  }

  private static KeyEntry with(KeyEntry key, List<PublicRecordEntry> families) {
    return new KeyEntry(key.record(), families, key.holders(), key.deleted());
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("ring-record", "changes: " + detail);
    }
  }
}
