package io.countersign.service.internal.keys;

import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All versions of one label, oldest first. They share a row, so each step of a rollover is one
 * atomic write. No version is ever removed.
 *
 * @param current the number of the current version; 0 if there is no version
 * @param policySerial the highest serial of a policy under which a version became current
 */
record History(int v, int current, long policySerial, List<Version> versions) {
  static final int FORMAT = 1;
  static final int MAX_VERSIONS = 1000;
  static final History EMPTY = new History(FORMAT, 0, 0, List.of());

  /**
   * One key.
   *
   * @param created seconds since 1970
   * @param wrappedUnder the UID of a wrapping key; empty for a base key, which is under the root
   */
  record Version(
      String uid,
      int number,
      String mechanism,
      KeyType type,
      long created,
      boolean imported,
      Octets publicKey,
      String wrappedUnder,
      Octets wrapped) {
    boolean serves(Label label) {
      return mechanism.equals(label.mechanism()) && type == label.type();
    }

    Version wrappedAs(String under, byte[] bytes) {
      return new Version(
          uid, number, mechanism, type, created, imported, publicKey, under, Octets.of(bytes));
    }
  }

  Optional<Version> numbered(int number) {
    return number < 1 || number > versions.size()
        ? Optional.empty()
        : Optional.of(versions.get(number - 1));
  }

  Optional<Version> withUid(String uid) {
    return newestFirst().filter(version -> version.uid().equals(uid)).findFirst();
  }

  Stream<Version> newestFirst() {
    return Stream.iterate(versions.size() - 1, i -> i >= 0, i -> i - 1).map(versions::get);
  }

  /** Returns the version that waits to become current. */
  Optional<Version> pending() {
    return numbered(versions.size()).filter(last -> last.number() > current);
  }

  /**
   * Returns the version for new data. A server whose policy is older than the last rollover goes on
   * with the last version of its own mechanism.
   */
  Optional<Version> serving(Label label) {
    return label.policySerial() < policySerial
        ? newestFirst().filter(each -> each.number() <= current && each.serves(label)).findFirst()
        : numbered(current).filter(version -> version.serves(label));
  }

  History adding(Version version) {
    return with(Stream.concat(versions.stream(), Stream.of(version)).toList());
  }

  History with(List<Version> replaced) {
    return new History(v, current, policySerial, replaced);
  }

  History activating(Version version, Label label) {
    return new History(v, version.number(), Math.max(policySerial, label.policySerial()), versions);
  }

  KeyInfo info(String label, Version version) {
    KeyInfo.State state = KeyInfo.State.OLD;
    if (version.number() == current) {
      state = KeyInfo.State.CURRENT;
    } else if (version.number() == versions.size()) {
      state = KeyInfo.State.NEW;
    }
    return new KeyInfo(
        version.uid(),
        label,
        version.number(),
        state,
        version.mechanism(),
        version.type(),
        Instant.ofEpochSecond(version.created()),
        version.imported());
  }
}
