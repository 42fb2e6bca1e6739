package io.countersign.protocol.engine;

/**
 * Thrown when a share file cannot be opened. Each subclass calls for a different action by the
 * operator. Messages never contain a secret.
 */
public abstract sealed class ShareFileException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private ShareFileException(String message) {
    super(message);
  }

  /** The passphrase does not match the vault. Supply the correct passphrase file. */
  public static final class WrongPassphrase extends ShareFileException {
    private static final long serialVersionUID = 1L;

    WrongPassphrase() {
      super(
          "wrong passphrase for this share vault: point the node at the passphrase file that"
              + " the ceremony wrote for it");
    }
  }

  /** The file is corrupt or was altered. Restore it from a backup. */
  public static final class Damaged extends ShareFileException {
    private static final long serialVersionUID = 1L;

    Damaged(String what, String how) {
      super(what + " is damaged (" + how + "): restore this file from the device's backup");
    }
  }

  /** The file was written in another format or version, or under another vault's key. */
  public static final class NotReadable extends ShareFileException {
    private static final long serialVersionUID = 1L;

    NotReadable(String message) {
      super(message);
    }
  }
}
