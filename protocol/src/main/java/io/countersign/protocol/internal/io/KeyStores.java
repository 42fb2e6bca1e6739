package io.countersign.protocol.internal.io;

import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyStore;

/** Loads key store files that may be damaged. */
public final class KeyStores {
  private KeyStores() {}

  /**
   * Calls {@link KeyStore#load}. Java parses a PKCS#12 file's attributes before it checks the MAC,
   * and reports a damaged one with an unchecked exception; this method throws an {@link
   * IOException} instead.
   */
  public static void load(KeyStore store, InputStream in, char[] password)
      throws IOException, GeneralSecurityException {
    try {
      store.load(in, password);
    } catch (IllegalArgumentException e) {
      throw new IOException("the file is damaged: " + e.getMessage(), e);
    }
  }
}
