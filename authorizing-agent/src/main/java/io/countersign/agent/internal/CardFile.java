package io.countersign.agent.internal;

import io.countersign.agent.CardException;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.io.KeyStores;
import io.countersign.protocol.internal.text.Causes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.CharBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.interfaces.RSAPublicKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.bouncycastle.jce.provider.BouncyCastleProvider;

/**
 * Reads and writes a card's PKCS#12 file (RFC 7292; AES-256 and HMAC-SHA-256 under the PIN), which
 * holds one key under the agent's name. Handles the private key and the PIN but retains neither.
 */
public final class CardFile {
  /** A card with a 4096-bit key has about 5 KiB. */
  private static final int MAX_BYTES = 64 * 1024;

  private CardFile() {}

  public static void write(Path file, String name, char[] pin, KeyPair pair) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      KeyStore store = emptyStore(pin);
      store.load(null, null);
      X509Certificate certificate = CardCertificate.selfSigned(name, pair);
      store.setKeyEntry(name, pair.getPrivate(), pin, new Certificate[] {certificate});
      store.store(bytes, pin);
    } catch (GeneralSecurityException | IOException e) {
      throw new CardException("card " + file + " cannot be created: " + Causes.of(e), e);
    }
    writeOnce(file, bytes.toByteArray());
  }

  public static KeyPair read(Path file, String name, char[] pin) {
    OwnerOnly.require("card", file);
    try {
      KeyStore store = load(file, pin);
      if (!(store.getKey(name, pin) instanceof RSAPrivateCrtKey privateKey)
          || !(store.getCertificate(name).getPublicKey() instanceof RSAPublicKey publicKey)) {
        throw new CardException(
            "card " + file + " holds no RSA key named " + name + ": it is another agent's card");
      }
      return new KeyPair(publicKey, (PrivateKey) privateKey);
    } catch (UnrecoverableKeyException e) {
      throw wrongPin(file, e);
    } catch (GeneralSecurityException | IOException e) {
      throw damaged(file, e);
    }
  }

  public static List<byte[]> issuedCertificates(Path file, String name, char[] pin) {
    OwnerOnly.require("card", file);
    try {
      return CardCertificate.issuedByOthers(load(file, pin).getCertificateChain(name));
    } catch (GeneralSecurityException | IOException e) {
      throw new CardException("the certificates of card " + file + " cannot be read", e);
    }
  }

  /** Returns the names under which the file holds keys. */
  static List<String> names(Path file, char[] pin) {
    try {
      KeyStore store = load(file, pin);
      List<String> names = new ArrayList<>();
      for (String alias : Collections.list(store.aliases())) {
        if (store.isKeyEntry(alias)) {
          names.add(alias);
        }
      }
      return names;
    } catch (GeneralSecurityException | IOException e) {
      throw damaged(file, e);
    }
  }

  /** Returns the file's content under another PIN, with all its keys and certificates. */
  static byte[] withPin(Path file, char[] pin, char[] newPin) {
    try {
      KeyStore old = load(file, pin);
      KeyStore store = emptyStore(newPin);
      store.load(null, null);
      for (String alias : Collections.list(old.aliases())) {
        if (old.isKeyEntry(alias)) {
          store.setKeyEntry(alias, old.getKey(alias, pin), newPin, old.getCertificateChain(alias));
        } else {
          store.setCertificateEntry(alias, old.getCertificate(alias));
        }
      }
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      store.store(bytes, newPin);
      return bytes.toByteArray();
    } catch (UnrecoverableKeyException e) {
      throw wrongPin(file, e);
    } catch (GeneralSecurityException | IOException e) {
      throw damaged(file, e);
    }
  }

  /** Reads a card file of any format. */
  static byte[] content(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new CardException("card " + file + " is a pipe or a device: name the card's file");
    }
    if (Files.size(file) > MAX_BYTES) {
      throw new IOException(Files.size(file) + " bytes, at most " + MAX_BYTES);
    }
    return ProtectedFiles.open(file, Files.readAllBytes(file));
  }

  static CardException damaged(Path file, Exception e) {
    return new CardException("card " + file + " is damaged: restore it from a backup", e);
  }

  private static KeyStore load(Path file, char[] pin) throws GeneralSecurityException, IOException {
    byte[] bytes = content(file);
    KeyStore store = emptyStore(pin);
    try {
      KeyStores.load(store, new ByteArrayInputStream(bytes), pin);
    } catch (IOException e) {
      if (e.getCause() instanceof UnrecoverableKeyException) {
        throw wrongPin(file, e);
      }
      throw e;
    }
    return store;
  }

  /** Uses Bouncy Castle for a PIN that is not printable ASCII, which Java 17's PKCS#12 rejects. */
  private static KeyStore emptyStore(char[] pin) throws GeneralSecurityException {
    return CharBuffer.wrap(pin).chars().allMatch(c -> c >= ' ' && c <= '~')
        ? KeyStore.getInstance("PKCS12")
        : AnyPin.emptyStore();
  }

  /** A class of its own, so that other cards do not make Java verify Bouncy Castle's signed JAR. */
  private static final class AnyPin {
    static KeyStore emptyStore() throws GeneralSecurityException {
      return KeyStore.getInstance("PKCS12-AES256-AES128", new BouncyCastleProvider());
    }
  }

  static CardException wrongPin(Path file, Exception e) {
    return new CardException(
        "the PIN is not that of card "
            + file
            + " (or the file is damaged): use the PIN file that was created with the card",
        e);
  }

  /** Creates the file, never replacing one, and deletes it again if the write fails. */
  static void writeOnce(Path file, byte[] bytes) {
    boolean created = false;
    boolean done = false;
    try {
      try (FileChannel channel =
          FileChannel.open(
              file,
              Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
              FileAccess.privateFile(file))) {
        created = true;
        DurableFiles.writeAndSync(channel, bytes);
      }
      DurableFiles.syncParent(file);
      done = true;
    } catch (FileAlreadyExistsException e) {
      throw exists(file);
    } catch (IOException e) {
      throw new CardException("card " + file + " cannot be written: " + Causes.of(e), e);
    } finally {
      if (created && !done) {
        remove(file);
      }
    }
  }

  static CardException exists(Path file) {
    return new CardException("card " + file + " exists already: choose another file name");
  }

  private static void remove(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new CardException("an unfinished card is left at " + file + ": delete it", e);
    }
  }
}
