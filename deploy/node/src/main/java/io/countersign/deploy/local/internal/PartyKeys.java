package io.countersign.deploy.local.internal;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.tls.SelfSigned;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Generates the key files of a new party: {@code identity.pem}, {@code agreement.pem}, {@code
 * tls.p12} and {@code tls.passphrase}. Secrets are written with mode 0600 and wiped from memory.
 */
public final class PartyKeys {
  private static final int PASSPHRASE_BYTES = 24;

  private PartyKeys() {}

  /**
   * Generates the keys and writes them.
   *
   * @param hosts additional names for the TLS certificate
   */
  public static void create(
      String name,
      List<String> hosts,
      Path keys,
      Instant from,
      Duration validity,
      SecureRandom random)
      throws IOException {
    char[] passphrase = passphrase(random);
    try (P256KeyPair identity = P256Keys.generate();
        P256KeyPair agreement = P256Keys.generate()) {
      write(keys.resolve("identity.pem"), identity);
      write(keys.resolve("agreement.pem"), agreement);
      SelfSigned tls =
          SelfSigned.create(
              name, passphrase, from.minusSeconds(60), validity, hosts, Optional.empty());
      PrivateFiles.create(keys.resolve("tls.p12"), tls.keystore().toByteArray());
      secret(keys.resolve("tls.passphrase"), passphrase);
    } finally {
      Arrays.fill(passphrase, '\0');
    }
  }

  /** Reads an identity key from its PEM file. The caller closes it. */
  public static IdentitySigner readIdentity(Path file) throws IOException {
    byte[] pem = SecretFile.read(file);
    try {
      return IdentitySigner.fromPem(pem);
    } finally {
      Arrays.fill(pem, (byte) 0);
    }
  }

  private static void write(Path file, P256KeyPair pair) throws IOException {
    byte[] pem = pair.pkcs8Pem();
    ProtectedFiles.create(file, pem);
    Arrays.fill(pem, (byte) 0);
  }

  /** Returns a passphrase or PIN of 192 random bits. The caller wipes it. */
  public static char[] passphrase(SecureRandom random) {
    byte[] bytes = new byte[PASSPHRASE_BYTES];
    random.nextBytes(bytes);
    char[] text = new char[2 * bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      text[2 * i] = Character.forDigit((bytes[i] >> 4) & 0xf, 16);
      text[2 * i + 1] = Character.forDigit(bytes[i] & 0xf, 16);
    }
    Arrays.fill(bytes, (byte) 0);
    return text;
  }

  /** Writes a passphrase as the first line of its file. */
  public static void secret(Path file, char[] passphrase) throws IOException {
    byte[] line = new byte[passphrase.length + 1];
    for (int i = 0; i < passphrase.length; i++) {
      line[i] = (byte) passphrase[i];
    }
    line[passphrase.length] = '\n';
    try {
      ProtectedFiles.create(file, line);
    } finally {
      Arrays.fill(line, (byte) 0);
    }
  }
}
