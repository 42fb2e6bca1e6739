package io.countersign.device;

import io.countersign.device.internal.check.PauseFile;
import io.countersign.device.internal.check.ShareInventory;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.log.Restoration;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.wire.DeviceProtocol;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The view of a device's shares that tells its core only which ones exist. */
record DeviceInventory(ShareLocks locks, ShareSource shares, DeviceLog log, NonceBook nonces)
    implements ShareInventory {
  @Override
  public Optional<String> restoreId() {
    return log.restoration().map(Restoration::id);
  }

  @Override
  public Optional<String> localPause() {
    return shares.pauseFile().flatMap(PauseFile::read);
  }

  @Override
  public boolean isUsable(KeyId keyId) {
    return locks.isUsable(keyId);
  }

  @Override
  public void admit(
      Ring ring, SignedRequest request, SignedRequest approved, @Nullable Octets content) {
    locks.admit(ring, request, approved, content);
  }

  @Override
  public boolean lacks(String key, KeyId id) {
    return shares.folder().filter(at -> VaultShares.lacks(at, locks, key, id)).isPresent();
  }

  @Override
  public void keep(Octets automaticRecord) {
    shares.folder().ifPresent(at -> VaultShares.keep(at, automaticRecord));
  }

  @Override
  public void keep(long sequence, Octets digest, Octets record) {
    shares.folder().ifPresent(at -> new VotedRecords(at).keep(sequence, digest, record));
  }

  @Override
  public boolean hasKept(long sequence, Octets digest) {
    return shares.folder().filter(at -> new VotedRecords(at).has(sequence, digest)).isPresent();
  }

  @Override
  public Optional<Keepers> lock(String key) {
    return locks.keepers(key);
  }

  @Override
  public boolean isStored(String key, PublicRecord record) {
    return shares.has(key, record);
  }

  @Override
  public Octets commit(Octets request, HeaderHash header, List<Octets> messages) {
    return nonces.commit(request, header, messages);
  }

  @Override
  public void bind(Octets request, HeaderHash header, List<DeviceProtocol.Vote> votes) {
    nonces.bind(request, header, votes);
  }
}
