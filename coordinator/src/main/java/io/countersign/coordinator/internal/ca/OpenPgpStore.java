package io.countersign.coordinator.internal.ca;

import io.countersign.assessment.internal.facts.OpenPgpKeys;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Stores the OpenPGP certificates of a ring's keys, by the hash of the public key. An upload is
 * merged with the stored certificate, so that it cannot drop a revocation; replacing one needs the
 * right to the admin key, and drops no revocation of the key either. Only one thread may write.
 */
public record OpenPgpStore(CaStorage storage, Ring ring, Log log) {
  public static final String CHECK = "openpgp:certificate";
  private static final String FOLDER = "openpgp";
  private static final int MAX_BYTES = 256 * 1024;

  /** A certificate, with what it says of one key. Times are seconds since 1970. */
  public record Entry(
      int v,
      Octets certificate,
      String fingerprint,
      String primary,
      long created,
      long expires,
      boolean revoked) {}

  /** The reader of OpenPGP packets, which this module lacks. */
  @FunctionalInterface
  public interface Reader {
    /**
     * Merges copies of one certificate, and describes each key that has signed for its place in it.
     *
     * @return by {@link #nameOf}
     * @throws EvidenceException if they are damaged, or of several primary keys
     */
    Map<String, Entry> read(Octets copies);
  }

  /** Writes each change to the audit log before it is stored. */
  @FunctionalInterface
  public interface Log {
    void storing(Ring.KeySet key, Octets certificate, String requester) throws IOException;
  }

  public static String nameOf(PublicKey key) {
    return Octets.of(key.getEncoded()).sha256().hex();
  }

  public Optional<Entry> get(Ring.KeySet key) throws IOException {
    try {
      return stored(key);
    } catch (EvidenceException e) {
      throw new IOException(
          "the OpenPGP certificate of key %s is damaged: run 'countersign key openpgp set %<s CERT --replace'"
              .formatted(key.name()),
          e);
    }
  }

  private Optional<Entry> stored(Ring.KeySet key) throws IOException {
    return storage
        .read(FOLDER, nameOf(key.verificationKey()))
        .map(json -> Json.read(CHECK, json, Entry.class));
  }

  public OpenPgpKeys keys() throws IOException {
    List<OpenPgpKeys.Key> all = new ArrayList<>();
    for (Ring.KeySet key : living()) {
      get(key)
          .ifPresent(one ->
              all.add(
                  new OpenPgpKeys.Key(
                      key.name(), one.fingerprint(), one.primary(), one.expires(), one.revoked())));
    }
    return new OpenPgpKeys(all);
  }

  private List<Ring.KeySet> living() {
    return ring.keys().stream().filter(key -> !key.deleted()).toList();
  }

  /**
   * Stores a certificate for a key. Other ring keys in the certificate get it too, unless that
   * would change their OpenPGP identity.
   *
   * @param replace true to drop what is stored for the key
   * @throws EvidenceException if it is refused
   */
  public Entry put(
      Reader reader, Ring.KeySet key, Octets certificate, String requester, boolean replace)
      throws IOException {
    boolean administers = RequesterRights.hasKey(ring.policy(), requester, RingRecord.SWA);
    if (!administers
        && (replace || !RequesterRights.hasKey(ring.policy(), requester, key.name()))) {
      throw needsRight(replace ? RingRecord.SWA : key.name());
    }
    Entry entry =
        merge(reader, key, replace ? Optional.empty() : get(key), certificate, administers);
    if (replace && isRevoked(key, entry.fingerprint()) && !entry.revoked()) {
      throw new EvidenceException(
          CHECK,
          "OpenPGP key %s is revoked, and this certificate lacks the revocation: give one that has it, or use a new key"
              .formatted(key.name()));
    }
    write(key, entry, requester);
    Set<String> proved = reader.read(entry.certificate()).keySet();
    for (Ring.KeySet other : living()) {
      if (!other.name().equals(key.name()) && proved.contains(nameOf(other.verificationKey()))) {
        try {
          write(
              other,
              merge(reader, other, stored(other), entry.certificate(), /* mayDate= */ false),
              requester);
        } catch (EvidenceException ignored) {
          // That key has another identity or a damaged entry, which changes only when it is named.
        }
      }
    }
    return entry;
  }

  private boolean isRevoked(Ring.KeySet key, String fingerprint) throws IOException {
    try {
      return stored(key)
          .filter(one -> one.revoked() && one.fingerprint().equals(fingerprint))
          .isPresent();
    } catch (EvidenceException damaged) {
      return false; // To replace it is the cure.
    }
  }

  private Entry merge(
      Reader reader, Ring.KeySet key, Optional<Entry> stored, Octets given, boolean mayDate)
      throws IOException {
    requireSmall(given);
    Octets old = stored.map(Entry::certificate).orElse(Octets.EMPTY);
    byte[] both =
        ByteBuffer.allocate(old.length() + given.length())
            .put(old.asBuffer())
            .put(given.asBuffer())
            .array();
    String name = nameOf(key.verificationKey());
    Entry entry = reader.read(Octets.of(both)).get(name);
    if (entry == null) {
      throw new EvidenceException(
          CHECK,
          "key %s has not signed for its place in this certificate: for a subkey, run 'countersign key openpgp adopt'"
              .formatted(key.name()));
    }
    requireSmall(entry.certificate());
    if (entry.created() != stored.map(Entry::created).orElse(ring.added(key).getEpochSecond())) {
      if (!key.record().imported() || stored.isPresent()) {
        throw new EvidenceException(
            CHECK,
            "this certificate would change the fingerprint of key %s: give the one that was published"
                .formatted(key.name()));
      }
      if (!mayDate) {
        throw needsRight(RingRecord.SWA);
      }
    }
    return entry;
  }

  private void write(Ring.KeySet key, Entry entry, String requester) throws IOException {
    String name = nameOf(key.verificationKey());
    byte[] json = Json.write(entry);
    if (!storage.read(FOLDER, name).map(Octets::of).equals(Optional.of(Octets.of(json)))) {
      log.storing(key, entry.certificate(), requester);
      storage.write(FOLDER, name, json);
    }
  }

  private static void requireSmall(Octets certificate) {
    if (certificate.length() > MAX_BYTES) {
      throw new EvidenceException(
          CHECK, "the certificate would exceed 256 KiB: give a minimal export, with --replace");
    }
  }

  private static EvidenceException needsRight(String key) {
    return new EvidenceException(
        "request:rights",
        "this change of a certificate needs the right to use key "
            + key
            + ": run it as a requester who has that");
  }
}
