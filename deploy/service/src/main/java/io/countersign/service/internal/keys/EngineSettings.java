package io.countersign.service.internal.keys;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;

/** One entry of {@code service.keys.engines}. */
public sealed interface EngineSettings {
  /** Returns the engine, which connects at its first use. */
  Engine open();

  /** A software engine whose key-encrypting key is 64 hexadecimal digits in a private file. */
  record Software(String name, Path keyFile) implements EngineSettings {
    @Override
    public Engine open() {
      return new SoftwareEngine(name, this::key);
    }

    private byte[] key() {
      try (Material text = Engine.secret(name, keyFile)) {
        String hex = new String(text.secret(), StandardCharsets.US_ASCII).strip();
        if (!hex.matches("\\p{XDigit}{64}")) {
          throw KeyException.unavailable(
              "engine %s: %s must hold 64 hexadecimal digits, as from 'openssl rand -hex 32'"
                  .formatted(name, keyFile));
        }
        return HexFormat.of().parseHex(hex);
      }
    }
  }

  /** The token with a label in a PKCS#11 library. */
  record Token(String name, Path library, String token, Path pinFile) implements EngineSettings {
    @Override
    public Engine open() {
      return new TokenEngine(name, library, token, pinFile);
    }
  }
}
