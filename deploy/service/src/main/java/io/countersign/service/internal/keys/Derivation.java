package io.countersign.service.internal.keys;

import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Derives data keys and their UIDs from the root key, so that they outlive the store.
 *
 * <p>A UID ends with an id and a tag of four bytes each. The id of a derived key is derived too,
 * and that of any other is random. The tag shows that a service of this domain made the UID.
 */
final class Derivation {
  private static final int PART = 4;

  private final MasterKey root;
  private final MasterKey tagging;
  private final Domain domain;

  Derivation(MasterKey root, Domain domain) {
    this(root, root, domain);
  }

  /** Returns the derivation from another version of the root key. Its UIDs have the same tags. */
  Derivation under(MasterKey other) {
    return new Derivation(other, tagging, domain);
  }

  private Derivation(MasterKey root, MasterKey tagging, Domain domain) {
    this.tagging = tagging;
    this.root = root;
    this.domain = domain;
  }

  /** Base keys are random, so that a lost store ends all tokens. RSA has no standard derivation. */
  static boolean covers(Label label) {
    return !label.isBase() && label.type().seedBytes() > 0;
  }

  /** Returns the UID of a label's derived version. */
  String uid(Label label, int number) {
    return uid(label.name(), number, label.mechanism(), label.type());
  }

  private String uid(String label, int number, String mechanism, KeyType type) {
    String version = label + ":" + number;
    return tagged(version + "-" + part(context("key-id", version, mechanism, type)));
  }

  String randomUid(Label label, int number) {
    return tagged(label.name() + ":" + number + "-" + HexFormat.of().formatHex(Gcm.random(PART)));
  }

  private String tagged(String start) {
    return start + under(tagging).part(domain.context("key-tag").text(start));
  }

  /** Returns true if a well-formed UID has this domain's tag. */
  boolean isTagged(String uid) {
    return same(uid, tagged(uid.substring(0, uid.length() - 2 * PART)));
  }

  /** Returns true if a UID is that of a label's derived version. */
  boolean derives(Label label, String uid) {
    return covers(label) && same(uid, uid(label, KeyInfo.numberOf(uid)));
  }

  boolean isDerived(KeyInfo key) {
    return !key.imported()
        && key.uid().equals(uid(key.label(), key.version(), key.mechanism(), key.type()));
  }

  /** Returns the key of a derived version. It is HMAC-SHA256 in counter mode. */
  Material key(Label label, int number) {
    byte[] seed = new byte[label.type().seedBytes()];
    String version = label.name() + ":" + number;
    for (int at = 0; at < seed.length; at += MasterKey.LENGTH) {
      Enc context = context("data-key", version, label.mechanism(), label.type());
      byte[] block = block(context.number(at / MasterKey.LENGTH + 1));
      System.arraycopy(block, 0, seed, at, Math.min(block.length, seed.length - at));
      Arrays.fill(block, (byte) 0);
    }
    return label.type().fromSeed(seed);
  }

  private Enc context(String purpose, String version, String mechanism, KeyType type) {
    return domain.context(purpose).text(version).text(mechanism).text(type.name());
  }

  private String part(Enc context) {
    return Octets.of(Arrays.copyOf(block(context), PART)).hex();
  }

  private byte[] block(Enc context) {
    try {
      return root.derive(context).getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks HMAC-SHA256", e);
    }
  }

  private static boolean same(String one, String other) {
    return MessageDigest.isEqual(
        one.getBytes(StandardCharsets.US_ASCII), other.getBytes(StandardCharsets.US_ASCII));
  }
}
