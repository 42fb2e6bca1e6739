package io.countersign.device.internal.check;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.Refusal;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tells the checks which shares a device has, without giving access to them. */
@FunctionalInterface
public interface ShareInventory {

  /** Returns true if a verified share of the key is loaded and ready for signing. */
  boolean isUsable(KeyId keyId);

  /**
   * Returns true if the device's share of a key that is about to be added is on disk, where the
   * ceremony stored it after verifying it.
   *
   * @param key name of the key set
   */
  default boolean isStored(String key, PublicRecord record) {
    return false;
  }

  /** Returns true if the device keeps its shares on disk, and this one is not there. */
  default boolean lacks(String key, KeyId id) {
    return false;
  }

  /**
   * Stores the automatic record for which the device is about to vote, in place of the last one.
   * Otherwise only one coordinator would know the document to which the device commits.
   *
   * @throws io.countersign.device.internal.refusal.RefusalException if it cannot be written
   */
  default void keep(Octets automaticRecord) {}

  /**
   * Stores a record that people approved, for which the device is about to vote.
   *
   * @throws io.countersign.device.internal.refusal.RefusalException if it cannot be written
   */
  default void keep(long sequence, Octets digest, Octets record) {}

  /** Returns true if the device has stored a record of this number and digest. */
  default boolean hasKept(long sequence, Octets digest) {
    return false;
  }

  /** Returns the cards that open the device's stored shares of a key, if they are locked. */
  default Optional<Keepers> lock(String key) {
    return Optional.empty();
  }

  /**
   * Notes that a request has passed all checks, so that a locked share may open for it.
   *
   * @param approved the request that the approvals are for: itself, or its batch or grant
   * @throws io.countersign.device.internal.refusal.RefusalException if the share stays locked
   */
  default void admit(
      Ring ring, SignedRequest request, SignedRequest approved, @Nullable Octets content) {}

  /**
   * Draws the nonces of an attempt of an Ed25519 key, keeps a pair with each message, and returns
   * their commitments.
   */
  default Octets commit(Octets request, HeaderHash header, List<Octets> messages) {
    throw new RefusalException(Refusal.Code.NOT_READY, "share", "this device keeps no nonces");
  }

  /** Ties those nonces to the votes of a handout, and refuses any other votes from then on. */
  default void bind(Octets request, HeaderHash header, List<DeviceProtocol.Vote> votes) {}

  /** Returns the person, time and reason, if the site's operator has paused this device. */
  default Optional<String> localPause() {
    return Optional.empty();
  }

  /** Returns the id of the restore that brought the shares back from a backup, if there was one. */
  default Optional<String> restoreId() {
    return Optional.empty();
  }
}
