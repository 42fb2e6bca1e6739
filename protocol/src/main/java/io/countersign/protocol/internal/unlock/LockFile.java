package io.countersign.protocol.internal.unlock;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.SessionKey;
import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.thresholdrsa.Capsule;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The content of {@code KEY.lock}, which replaces the share files of a locked key. The agents'
 * answers open the capsule, the capsule's key opens the lock key, and the lock key opens the share
 * files, which the passphrase still encrypts. Adding a file needs only the public lock key.
 *
 * @param local random bytes that enter the capsule's key
 * @param lockKey SubjectPublicKeyInfo of the lock key, P-256; it changes with every capsule
 * @param blob the private lock key, encrypted under the capsule's key
 * @param sample a share file with zeros for its ciphertext, to check the passphrase; may be empty
 * @param files share files by name, each encrypted to the lock key
 */
@ReadsUpTo(LockFile.VERSION)
public record LockFile(
    int v,
    UnlockGroup group,
    long counter,
    Capsule capsule,
    Octets local,
    Octets lockKey,
    Octets blob,
    Octets sample,
    Map<String, SealedBox> files) {
  static final int VERSION = 1;

  private static final String CHECK = "share:lock";
  private static final int LOCAL_BYTES = 32;

  public LockFile {
    files = Map.copyOf(files);
  }

  /** Draws a capsule for a new lock key. The result holds no file yet. */
  public static LockFile create(
      UnlockGroup group, long counter, P256KeyPair pair, SecureRandom random) {
    byte[] local = new byte[LOCAL_BYTES];
    random.nextBytes(local);
    Octets label = group.label(counter);
    byte[] pem = pair.pkcs8Pem();
    try (Capsule.Drawn drawn = Capsule.draw(group.modulus(), label, random);
        CapsuleKey key = new CapsuleKey(group.id(), label, drawn.root(), Octets.of(local))) {
      return new LockFile(
          VERSION,
          group,
          counter,
          drawn.capsule(),
          Octets.of(local),
          Octets.of(pair.spki()),
          key.seal(pem),
          Octets.EMPTY,
          Map.of());
    } finally {
      Arrays.fill(pem, (byte) 0);
    }
  }

  /** Parses a file's content. */
  public static LockFile read(byte[] json) {
    return Json.read(CHECK, json, LockFile.class);
  }

  /** Returns a copy with further share files. */
  public LockFile with(Map<String, byte[]> added) {
    Map<String, SealedBox> all = new HashMap<>(files);
    added.forEach((name, file) -> all.put(name, SealedBox.seal(lockKey, context(name), file)));
    Octets header = added.values().stream().flatMap(LockFile::blank).findFirst().orElse(sample);
    return new LockFile(v, group, counter, capsule, local, lockKey, blob, header, all);
  }

  private static Stream<Octets> blank(byte[] file) {
    try {
      int secret = (ShareSealing.labelOf(file).bits() + 7) / 8 + SessionKey.TAG_OCTETS;
      byte[] header = Arrays.copyOf(file, file.length - secret);
      return Stream.of(Octets.of(Arrays.copyOf(header, file.length)));
    } catch (ShareFileException damaged) {
      return Stream.empty();
    }
  }

  /** Returns a copy without the share files whose names match. */
  public LockFile without(Predicate<String> names) {
    Map<String, SealedBox> kept = new HashMap<>(files);
    kept.keySet().removeIf(names);
    return new LockFile(v, group, counter, capsule, local, lockKey, blob, sample, kept);
  }

  /** Decrypts the lock key with the capsule's secret, which it wipes. The caller closes the key. */
  public AgreementKey open(byte[] root) {
    try (CapsuleKey key = new CapsuleKey(group.id(), group.label(counter), root, local)) {
      return key(key.open(blob));
    } finally {
      Arrays.fill(root, (byte) 0);
    }
  }

  /** Decrypts the share files whose names match. */
  public Map<String, byte[]> open(AgreementKey key, Predicate<String> names) {
    Map<String, byte[]> opened = new HashMap<>();
    without(names.negate())
        .files
        .forEach((name, box) ->
            opened.put(name, box.open(key, context(name)).orElseThrow(this::damaged)));
    return opened;
  }

  /** Encrypts a later lock key to this one, so that answers for this capsule stay useful. */
  public SealedBox link(P256KeyPair later) {
    byte[] pem = later.pkcs8Pem();
    try {
      return SealedBox.seal(lockKey, context(""), pem);
    } finally {
      Arrays.fill(pem, (byte) 0);
    }
  }

  /** Decrypts the later lock key of a {@link #link}. The caller closes it. */
  public AgreementKey follow(SealedBox link, AgreementKey key) {
    return key(link.open(key, context("")));
  }

  /** Loads a private key, and wipes its text. */
  public AgreementKey key(Optional<byte[]> decrypted) {
    byte[] pem = decrypted.orElseThrow(this::damaged);
    try {
      return AgreementKey.fromPem(pem);
    } finally {
      Arrays.fill(pem, (byte) 0);
    }
  }

  private Octets context(String name) {
    return new Enc().text("countersign/lock").octets(group.label(counter)).text(name).sha256();
  }

  private CheckFailed damaged() {
    return new CheckFailed(
        CHECK,
        "the lock file of key " + group.key() + " is damaged: restore or replace the device");
  }
}
