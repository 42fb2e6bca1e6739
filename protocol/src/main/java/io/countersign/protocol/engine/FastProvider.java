package io.countersign.protocol.engine;

import io.countersign.protocol.engine.internal.NativeFolder;
import java.security.Provider;
import java.util.Optional;
import org.conscrypt.Conscrypt;
import org.jspecify.annotations.Nullable;

/** Loads Conscrypt as a JCA provider for explicit use. It is never registered globally. */
public final class FastProvider {
  private record Loaded(@Nullable Provider provider, String reason) {}

  private FastProvider() {}

  /**
   * Returns the provider, for fast RS256 and ES256 verification; empty if Conscrypt has no native
   * library for this host.
   */
  public static Optional<Provider> forVerification() {
    return Optional.ofNullable(Holder.LOADED.provider());
  }

  /** Returns the loaded version, or the reason why loading failed. */
  static String reason() {
    return Holder.LOADED.reason();
  }

  private static final class Holder {
    static final Loaded LOADED = load();

    private static Loaded load() {
      NativeFolder.removeLeftovers();
      try {
        Conscrypt.Version version = Conscrypt.version();
        return new Loaded(
            Conscrypt.newProviderBuilder().build(),
            "Conscrypt " + version.major() + "." + version.minor() + "." + version.patch());
      } catch (LinkageError missing) {
        return new Loaded(null, "Conscrypt has no library for this host: " + missing.getMessage());
      }
    }
  }
}
