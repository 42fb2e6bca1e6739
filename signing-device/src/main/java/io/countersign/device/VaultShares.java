package io.countersign.device;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.device.internal.reshare.OrderJournal;
import io.countersign.device.internal.reshare.ReshareStorage;
import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.Restoration;
import io.countersign.protocol.reshare.internal.ReshareMessage.Source;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretList;
import io.countersign.protocol.wire.Refusal.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * The {@link ReshareStorage} of a running device. Candidates are ordinary share files, so a commit
 * moves nothing. Journals lie beside them as {@code ORDER.reshare}, where erasure finds them too.
 */
final class VaultShares implements ReshareStorage {
  private static final String JOURNAL = ".reshare";
  private static final String CONTINUITY = ".continuity";
  private static final String AUTOMATIC_RECORD = "automatic-record.unsigned";

  private final DeviceSetup setup;
  private final ShareLocks locks;

  VaultShares(DeviceSetup setup, ShareLocks locks) {
    this.locks = locks;
    this.setup = setup;
  }

  private Path folder() throws IOException {
    return setup
        .shares()
        .folder()
        .orElseThrow(() -> new IOException("its share source has no directory"));
  }

  private ShareFiles files() throws IOException {
    return new ShareFiles(folder());
  }

  @Override
  public void log(LogEntry entry) throws IOException {
    try {
      setup.log().append(List.of(entry)).toCompletableFuture().join();
    } catch (CompletionException e) {
      throw new IOException("its log cannot be written", e);
    }
  }

  @Override
  public List<OrderJournal> journals() throws IOException {
    List<OrderJournal> journals = new ArrayList<>();
    for (Path file : files().list(name -> name.endsWith(JOURNAL))) {
      try {
        journals.add(Json.read("reshare:journal", Files.readAllBytes(file), OrderJournal.class));
      } catch (EvidenceException e) {
        throw new IOException(
            file + " is damaged; delete it and order the resharing again (" + e.getMessage() + ")",
            e);
      }
    }
    return journals;
  }

  @Override
  public void write(OrderJournal journal) throws IOException {
    files().createFolder();
    DurableFiles.replace(journalFile(journal.order()), Json.write(journal));
  }

  @Override
  public void delete(Octets order) throws IOException {
    Files.deleteIfExists(journalFile(order));
    DurableFiles.syncDirectory(folder());
  }

  private Path journalFile(Octets order) throws IOException {
    return folder().resolve(order.hex() + JOURNAL);
  }

  @Override
  public void writeContinuityKey(String name, byte[] pem) throws IOException {
    ProtectedFiles.replace(folder().resolve(name + CONTINUITY), pem);
  }

  @Override
  public Optional<byte[]> continuityKey(String name) throws IOException {
    Path file = folder().resolve(name + CONTINUITY);
    return Files.exists(file)
        ? Optional.of(ProtectedFiles.open(file, files().read(file)))
        : Optional.empty();
  }

  @Override
  public void retainContinuityKeys(Set<String> names) throws IOException {
    for (Path file :
        files()
            .list(name ->
                name.endsWith(CONTINUITY) && !names.contains(name.replace(CONTINUITY, "")))) {
      Files.delete(file);
    }
  }

  @Override
  public Source source(Ring ring, ReshareOrder order) {
    if (locks.governs(order.name())) {
      if (order.indexOf(setup.name()).isPresent()) {
        locks.requireNotLost(order.name());
      }
      if (!locks.has(order.name(), order.source()) || locks.loss(order.name()).isPresent()) {
        return Source.NONE;
      }
      return locks.required(order.name()).isOpenFor(order) ? Source.READY : Source.LOCKED;
    }
    return isLoaded(order.source().keyId()) ? Source.READY : Source.NONE;
  }

  /**
   * Does not hold the vault's lock, or a reload would stall the guard and all signing for the whole
   * dealing. A share that is erased meanwhile refuses further use by itself.
   */
  @Override
  public <T> T withOldShare(ReshareOrder order, Function<KeyShare, T> deal) {
    if (locks.governs(order.name())) {
      return locks.withShare(order, deal);
    }
    KeyId id = order.source().keyId();
    ShareVault.Held held = setup.vault().held(id).orElseThrow(() -> unusable(order));
    try {
      return deal.apply(held.share());
    } catch (IllegalStateException e) {
      if (setup.vault().held(id).filter(held::equals).isEmpty()) {
        throw unusable(order);
      }
      throw e;
    }
  }

  private RefusalException unusable(ReshareOrder order) {
    return new RefusalException(
        Code.NOT_READY,
        "share",
        "%s cannot use its share of key %s now: see its log and status"
            .formatted(setup.name(), order.name()));
  }

  @Override
  public void store(Ring ring, ReshareOrder order, PublicRecord next, SecretList rows)
      throws IOException {
    boolean written = false;
    try (VaultKey key = setup.shares().sealingKey()) {
      ShareFiles files = files();
      Map<String, byte[]> sealed = new HashMap<>();
      for (int row = 0; row < rows.secrets().size(); row++) {
        sealed.put(
            files.path(order.name(), next, row).getFileName().toString(),
            key.seal(ShareVault.label(next, setup.self().serial(), row), rows.get(row)));
      }
      if (locks.store(order.name(), sealed)) {
        return;
      }
      written = true;
    } catch (ShareFileException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      if (!written) {
        rows.close();
      }
    }
    KeyShare share = KeyShare.of(next, order.indexOf(setup.name()).orElseThrow(), rows.secrets());
    setup.vault().stage(new ShareVault.Held(order.name(), next, share), setup.gate());
  }

  @Override
  public boolean isStored(String key, KeyId id) throws IOException {
    return isStored(folder(), locks, key, id);
  }

  private static boolean isStored(Path folder, ShareLocks locks, String key, KeyId id)
      throws IOException {
    return !new ShareFiles(folder).of(key, id).isEmpty() || locks.isStored(key, id);
  }

  /** Returns true if a share is not on disk, or cannot be read. */
  static boolean lacks(Path folder, ShareLocks locks, String key, KeyId id) {
    try {
      return !isStored(folder, locks, key, id);
    } catch (IOException | EvidenceException unreadable) {
      return true;
    }
  }

  static boolean lacksContinuityKey(Path folder, Octets spki) {
    return !Files.exists(folder.resolve(ReshareStorage.continuityName(spki) + CONTINUITY));
  }

  /** Stores the document of an automatic record durably. */
  static void keep(Path folder, Octets document) {
    try {
      DurableFiles.replace(folder.resolve(AUTOMATIC_RECORD), document.toByteArray());
    } catch (IOException e) {
      throw new RefusalException(
          Code.NOT_READY, "reshare:storage", "the device cannot use its disk: " + Causes.of(e));
    }
  }

  /** Returns the stored automatic record if it has this digest, and otherwise no bytes. */
  Octets kept(Octets digest) throws IOException {
    Path file = folder().resolve(AUTOMATIC_RECORD);
    if (!Files.exists(file) || Files.size(file) > AutomaticRecord.MAX_BYTES) {
      return Octets.EMPTY;
    }
    Octets document = Octets.of(Files.readAllBytes(file));
    return VotedRecords.matching(document, digest);
  }

  @Override
  public Optional<String> restoreId() {
    return setup.log().restoration().map(Restoration::id);
  }

  @Override
  public boolean isLoaded(KeyId id) {
    return setup.vault().held(id).isPresent();
  }

  @Override
  public void destroy(String key, KeyId id) throws IOException {
    setup.vault().unstage(id);
    files().destroy(key, id);
    locks.destroy(key, id);
  }
}
