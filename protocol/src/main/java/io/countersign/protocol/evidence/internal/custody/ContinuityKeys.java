package io.countersign.protocol.evidence.internal.custody;

import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.IdentityVerifier;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The keys by which a resharing outdates a stolen copy of a device's folder. A device's identity
 * key never changes, so by that alone an old copy could ask for new shares. From record version 4
 * on, each target of a run announces a fresh P-256 key, and the commit records it. In the key's
 * next resharing the device signs with both.
 *
 * <p>A thief with the present key can sign whatever the device can. So the run's hash covers the
 * announced keys, and every acknowledgement lists them all. The commit can then name no other key
 * for a device than that of whoever received its share.
 *
 * <p>A device has no continuity key for a key that was added or that it joins. Its continuity keys
 * of other keys then vouch for its announcement. Only sources check vouchers, and no record has
 * any.
 *
 * <pre>
 *   signature        identity signature (64) || continuity signature (64, if a key is recorded)
 *   announcement     next continuity key (91) || signature of (statement || that key) || vouchers
 *   vouchers         a signature (64) by each vouching continuity key, in the order of the keys
 *   acknowledgement  next continuity key (91) || list || signature of (statement || key || list)
 *   list             for each new holder, the first 16 bytes of its key's SHA-256, or zeros
 * </pre>
 */
public final class ContinuityKeys {
  private static final int SIGNATURE_BYTES = 64;
  private static final int KEY_BYTES = 91;
  private static final int HASH_BYTES = 16;

  /** The versions up to 0.3, and that of a former build which is known only by its hash. */
  private static final Pattern WITHOUT_VOUCHERS = Pattern.compile("(0\\.[0-3]\\..*)?");

  private ContinuityKeys() {}

  /** Returns true if a ring's acknowledgements name continuity keys. */
  public static boolean areUsed(Ring ring) {
    return Feature.CONTINUITY_KEYS.in(ring.formatVersion());
  }

  /** Returns a signer that signs with both keys. */
  public static UnaryOperator<Octets> both(
      UnaryOperator<Octets> identity, UnaryOperator<Octets> continuity) {
    return statement -> joined(identity.apply(statement), continuity.apply(statement));
  }

  /** Returns true if a device signed with its identity key and any recorded continuity key. */
  private static boolean isSigned(
      Ring ring, String key, String device, Octets statement, Octets signature) {
    Optional<Octets> recorded = KeyEpochs.continuityKey(ring, key, device);
    if (signature.length() != (recorded.isPresent() ? 2 : 1) * SIGNATURE_BYTES) {
      return false;
    }
    byte[] signed = statement.toByteArray();
    byte[] first = slice(signature, 0, SIGNATURE_BYTES).toByteArray();
    Octets second = slice(signature, SIGNATURE_BYTES, signature.length());
    return ring.party(device).filter(party -> party.verify(signed, first)).isPresent()
        && (recorded.isEmpty() || verifies(recorded.get(), statement, second));
  }

  private static boolean verifies(Octets key, Octets statement, Octets signature) {
    return parsed(key)
        .filter(
            one -> IdentityVerifier.verify(one, statement.toByteArray(), signature.toByteArray()))
        .isPresent();
  }

  /**
   * Signs an announcement or an acknowledgement.
   *
   * @param next the SubjectPublicKeyInfo of the device's next continuity key
   * @param list empty for an announcement
   */
  public static Octets naming(
      Octets statement, Octets next, Octets list, UnaryOperator<Octets> signer) {
    Octets named = joined(next, list);
    return joined(named, signer.apply(joined(statement, named)));
  }

  /**
   * Returns the keys whose continuity keys vouch for a device that has none for this key. All of
   * them do: a ring's state does not tell which is the newest, and one may stem from a forged
   * commit. None does while the record allows a build that can neither make nor read vouchers.
   */
  public static List<String> vouching(Ring ring, String key, String device) {
    if (KeyEpochs.continuityKey(ring, key, device).isPresent()
        || ring.policy().software().builds().stream()
            .anyMatch(build -> WITHOUT_VOUCHERS.matcher(build.version()).matches())) {
      return List.of();
    }
    return ring.keys().stream()
        .map(Ring.KeySet::name)
        .filter(other -> KeyEpochs.continuityKey(ring, other, device).isPresent())
        .toList();
  }

  /** Returns an announcement without its vouchers. */
  public static Octets withoutVouchers(Ring ring, String key, String device, Octets announcement) {
    return areUsed(ring) && KeyEpochs.continuityKey(ring, key, device).isEmpty()
        ? slice(announcement, 0, Math.min(announcement.length(), KEY_BYTES + SIGNATURE_BYTES))
        : announcement;
  }

  /** Returns an announcement with one more voucher. */
  public static Octets withVoucher(Octets announcement, Octets voucher) {
    return joined(announcement, voucher);
  }

  /** Returns true if an announcement ends with exactly the vouchers that the ring demands. */
  public static boolean isVouchedFor(
      Ring ring, String key, String device, Octets statement, Octets announcement) {
    List<String> others = vouching(ring, key, device);
    int at = withoutVouchers(ring, key, device, announcement).length();
    if (announcement.length() != at + others.size() * SIGNATURE_BYTES) {
      return false;
    }
    for (String other : others) {
      Octets recorded = KeyEpochs.continuityKey(ring, other, device).orElseThrow();
      if (!verifies(recorded, statement, slice(announcement, at, at + SIGNATURE_BYTES))) {
        return false;
      }
      at += SIGNATURE_BYTES;
    }
    return true;
  }

  /**
   * Returns true if the commit of a key's current epoch recorded only continuity keys that an
   * acknowledgement of that epoch lists.
   */
  public static boolean areListedIn(Ring ring, Ring.KeySet key, Octets acknowledgement) {
    List<String> absent = KeyEpochs.absent(ring, key.name());
    return key.record().devices().stream()
        .filter(device -> !absent.contains(device.name()))
        .allMatch(device ->
            KeyEpochs.continuityKey(ring, key.name(), device.name()).stream()
                .allMatch(recorded -> lists(acknowledgement, device.index(), recorded)));
  }

  private static boolean lists(Octets acknowledgement, int index, Octets key) {
    int at = KEY_BYTES + (index - 1) * HASH_BYTES;
    return acknowledgement.length() >= at + HASH_BYTES
        && slice(acknowledgement, at, at + HASH_BYTES).equals(hash(key));
  }

  /** Returns the list of a run's announced keys, given in the order of the new holders. */
  public static Octets list(List<Optional<Octets>> keys) {
    ByteBuffer list = ByteBuffer.allocate(keys.size() * HASH_BYTES);
    keys.forEach(key ->
        list.put(key.map(one -> hash(one).toByteArray()).orElseGet(() -> new byte[HASH_BYTES])));
    return Octets.of(list.array());
  }

  private static Octets hash(Octets key) {
    return slice(key.sha256(), 0, HASH_BYTES);
  }

  /** Returns the list in a verified acknowledgement; no bytes if the ring uses none. */
  public static Octets listIn(Ring ring, ReshareOrder order, Octets acknowledgement) {
    return areUsed(ring)
        ? slice(acknowledgement, KEY_BYTES, KEY_BYTES + order.devices().size() * HASH_BYTES)
        : Octets.EMPTY;
  }

  /** Verifies the signature of a run's encryption key, in the form that the ring demands. */
  public static boolean isAnnounced(
      Ring ring, String key, String device, Octets statement, Octets announcement) {
    return isNamed(ring, key, device, statement, announcement, KEY_BYTES);
  }

  /** Verifies a new holder's acknowledgement, in the form that the ring demands. */
  static boolean isAcknowledged(
      Ring ring, ReshareOrder order, String device, Octets statement, Octets acknowledgement) {
    int index = order.indexOf(device).orElseThrow();
    int named = KEY_BYTES + order.devices().size() * HASH_BYTES;
    return isNamed(ring, order.name(), device, statement, acknowledgement, named)
        && (!areUsed(ring) || lists(acknowledgement, index, slice(acknowledgement, 0, KEY_BYTES)));
  }

  /**
   * @param named the number of bytes before the signature
   */
  private static boolean isNamed(
      Ring ring, String key, String device, Octets statement, Octets given, int named) {
    if (!areUsed(ring)) {
      return isSigned(ring, key, device, statement, given);
    }
    return given.length() > named
        && parsed(slice(given, 0, KEY_BYTES)).isPresent()
        && isSigned(
            ring,
            key,
            device,
            joined(statement, slice(given, 0, named)),
            slice(given, named, given.length()));
  }

  /**
   * Returns the continuity key that an announcement or acknowledgement names, if any. It verifies
   * nothing.
   */
  public static Optional<Octets> namedIn(Octets acknowledgement) {
    return acknowledgement.length() < KEY_BYTES + SIGNATURE_BYTES
        ? Optional.empty()
        : Optional.of(slice(acknowledgement, 0, KEY_BYTES));
  }

  private static Optional<IdentityPublicKey> parsed(Octets spki) {
    try {
      return Optional.of(IdentityPublicKey.fromSpki(spki.toByteArray()));
    } catch (IllegalArgumentException notAPoint) {
      return Optional.empty();
    }
  }

  private static Octets slice(Octets all, int from, int to) {
    return Octets.of(Arrays.copyOfRange(all.toByteArray(), from, to));
  }

  private static Octets joined(Octets first, Octets second) {
    return Octets.of(
        ByteBuffer.allocate(first.length() + second.length())
            .put(first.asBuffer())
            .put(second.asBuffer())
            .array());
  }
}
