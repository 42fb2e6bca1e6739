package io.countersign.agent.internal.held;

import io.countersign.agent.internal.folder.PrivateFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.thresholdrsa.Enc;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The folder of a node's held keys and invitations. The node reads it for each call, so its
 * operator can invite and destroy while it runs. Methods throw {@link UncheckedIOException} if the
 * disk fails.
 */
public final class HeldFolder {
  /** The folder's usual name in a node's directory. */
  public static final String NAME = "held";

  private static final String KEY = ".key";
  private static final String DESTROYED = ".destroyed";
  private static final String INVITATION = ".invitation";
  private static final int CODE_DIGITS = 32;

  private final PrivateFolder files;

  /** A key in the folder. */
  public record Entry(String name, String serial) {}

  private record Invitation(long until) {}

  public HeldFolder(Path folder) {
    this.files = new PrivateFolder(folder);
  }

  /** Returns a code with which one key can be created under this name. Only its hash is stored. */
  public String invite(String name, Instant until) {
    String code = Derivations.random().hex().substring(0, CODE_DIGITS);
    files.write(invitation(name, code), new Invitation(until.getEpochSecond()));
    return code;
  }

  /**
   * Uses up an invitation.
   *
   * @throws EvidenceException if there is none for this name and code, or it has expired
   */
  public void redeem(String name, String code, Instant now) {
    String file = invitation(name, code);
    Optional<Invitation> found = files.read(file, Invitation.class);
    boolean taken = found.isPresent() && files.erase(file);
    if (!taken || now.getEpochSecond() > found.get().until()) {
      throw new EvidenceException(
          "held:invitation",
          "the invitation is not for %s, was used or has expired: ask the node's operator for another"
              .formatted(name));
    }
  }

  private String invitation(String name, String code) {
    Enc both = Derivations.label("invitation").text(Name.require("agent", name)).text(code);
    return both.sha256().hex() + INVITATION;
  }

  /** Returns the keys whose files can be read. */
  public List<Entry> list() {
    return keys().stream().map(key -> new Entry(key.name(), key.serial())).toList();
  }

  /** Destroys every key of a person (P6) and returns the serials. The node logs it when it runs. */
  public List<String> destroy(String name) {
    List<String> serials =
        list().stream().filter(one -> one.name().equals(name)).map(Entry::serial).toList();
    for (String serial : serials) {
      // The mark comes first: the node may be about to write the key again.
      files.write(serial + DESTROYED, new Entry(name, serial));
      erase(serial);
    }
    return serials;
  }

  /** Returns the keys that the operator has destroyed and the node has not yet logged. */
  List<Entry> marked() {
    return files.all(DESTROYED, Entry.class);
  }

  boolean isMarked(String serial) {
    return files.has(serial + DESTROYED);
  }

  void unmark(String serial) {
    files.erase(serial + DESTROYED);
  }

  List<StoredKey> keys() {
    return files.all(KEY, StoredKey.class);
  }

  Optional<StoredKey> key(String serial) {
    return files.read(serial + KEY, StoredKey.class);
  }

  void write(StoredKey key) {
    files.write(key.serial() + KEY, key);
  }

  /** Overwrites and deletes a key's file, and what an interrupted write has left. */
  void erase(String serial) {
    files.erase(serial + KEY);
  }
}
