package io.countersign.service.internal.keys;

import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.storage.Storage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The rows under a prefix, encrypted and authenticated. Each write has a key of its own, derived
 * from the root key, the domain, the row's name and version, and a salt.
 */
final class SealedRows implements Storage {
  private static final byte FORMAT = 1;
  private static final int SALT = 16;

  private final Storage storage;
  private final MasterKey root;
  private final Supplier<List<MasterKey>> earlier;
  private final Domain domain;
  private final String prefix;

  SealedRows(Storage storage, MasterKey root, Domain domain, String prefix) {
    this(storage, root, List::of, domain, prefix);
  }

  /**
   * @param earlier gives the earlier root keys under which a row still opens
   */
  SealedRows(
      Storage storage,
      MasterKey root,
      Supplier<List<MasterKey>> earlier,
      Domain domain,
      String prefix) {
    this.earlier = earlier;
    this.storage = storage;
    this.root = root;
    this.domain = domain;
    this.prefix = prefix;
  }

  @Override
  public Optional<Row> get(String name) {
    return stored(name).map(row -> open(name, row));
  }

  @Override
  public List<Row> list(String start) {
    return storage.list(prefix + start).stream()
        .map(row -> open(row.name().substring(prefix.length()), row))
        .toList();
  }

  Optional<Row> stored(String name) {
    return storage.get(prefix + name);
  }

  /** Returns the rows by name as they are stored, without authenticating them. */
  Map<String, Row> stored() {
    Map<String, Row> stored = new TreeMap<>();
    storage.list(prefix).forEach(row -> stored.put(row.name().substring(prefix.length()), row));
    return stored;
  }

  @Override
  public boolean put(String name, long expected, byte[] value) {
    byte[] salt = Gcm.random(SALT);
    byte[] sealed;
    try {
      sealed = Gcm.seal(key(root, name, expected + 1, salt), null, Octets.EMPTY, value);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime cannot encrypt with AES-GCM", e);
    }
    ByteBuffer row = ByteBuffer.allocate(1 + SALT + sealed.length);
    return storage.put(prefix + name, expected, row.put(FORMAT).put(salt).put(sealed).array());
  }

  Row open(String name, Row row) {
    byte[] bytes = row.value().toByteArray();
    String subject = "row " + Printable.of(prefix + name);
    if (bytes.length <= SALT) {
      throw KeyException.damaged(subject + " is cut short");
    }
    if (bytes[0] != FORMAT) {
      throw new KeyException(
          KeyException.Kind.DAMAGED,
          subject + ": " + Versions.unreadable(bytes[0] & 0xff, FORMAT),
          null);
    }
    return openUnder(root, name, row)
        .or(() -> openUnderEarlier(name, row))
        .orElseThrow(() ->
            KeyException.damaged(
                subject + " was changed, or written under another name, domain or root key"));
  }

  /** Writes the rows that are under an earlier root key again. A damaged row stays as it is. */
  void reseal() {
    stored()
        .forEach((name, row) ->
            openUnderEarlier(name, row)
                .ifPresent(clear -> put(name, row.version(), clear.value().toByteArray())));
  }

  private Optional<Row> openUnderEarlier(String name, Row row) {
    return earlier.get().stream().flatMap(key -> openUnder(key, name, row).stream()).findFirst();
  }

  private Optional<Row> openUnder(MasterKey under, String name, Row row) {
    byte[] bytes = row.value().toByteArray();
    if (bytes.length <= SALT) {
      return Optional.empty();
    }
    try {
      Key key = key(under, name, row.version(), Arrays.copyOfRange(bytes, 1, 1 + SALT));
      byte[] sealed = Arrays.copyOfRange(bytes, 1 + SALT, bytes.length);
      return Optional.of(
          new Row(name, row.version(), Octets.of(Gcm.open(key, null, Octets.EMPTY, sealed))));
    } catch (GeneralSecurityException anotherKey) {
      return Optional.empty();
    }
  }

  private Key key(MasterKey under, String name, long version, byte[] salt)
      throws GeneralSecurityException {
    return under.derive(
        domain
            .context("row")
            .octets((prefix + name).getBytes(StandardCharsets.UTF_8))
            .text(Long.toString(version))
            .octets(salt));
  }

  @Override
  public boolean delete(String name, long expected) {
    return storage.delete(prefix + name, expected);
  }

  @Override
  public boolean shared() {
    return storage.shared();
  }

  /** Leaves the underlying store open. */
  @Override
  public void close() {}
}
