package io.countersign.service.internal.keys;

import io.countersign.protocol.thresholdrsa.Octets;
import java.security.GeneralSecurityException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The JDK's providers. A loaded key stays wrapped, and is unwrapped for each use. */
final class SoftwareEngine extends Engine {
  private final Supplier<byte[]> source;
  private @Nullable MasterKey kek;

  SoftwareEngine(String name, Supplier<byte[]> source) {
    super(name, "software");
    this.source = source;
  }

  /** Returns an engine whose key-encrypting key is random and lasts until it is reset. */
  static SoftwareEngine builtIn() {
    return new SoftwareEngine(BUILT_IN, () -> Gcm.random(MasterKey.LENGTH));
  }

  private synchronized MasterKey kek() {
    if (kek == null) {
      kek = new MasterKey(source.get());
    }
    return kek;
  }

  @Override
  byte[] checkBlock() throws GeneralSecurityException {
    return checkBlock(kek().as("AES"), null);
  }

  @Override
  boolean supports(KeyType type) {
    return true;
  }

  @Override
  Loaded load(KeyType type, Material key) throws GeneralSecurityException {
    MasterKey under = kek();
    byte[] wrapped = Gcm.seal(under.as("AES"), null, Octets.EMPTY, key.secret());
    return new Loaded() {
      @Override
      public <T> T use(KeyHandle.Use<T> use) throws GeneralSecurityException {
        try (Material clear =
            new Material(Gcm.open(under.as("AES"), null, Octets.EMPTY, wrapped), Octets.EMPTY)) {
          return use.with(type.decode(clear.secret()), null);
        }
      }
    };
  }

  @Override
  synchronized void disconnect() {
    if (kek != null) {
      kek.close();
      kek = null;
    }
  }
}
