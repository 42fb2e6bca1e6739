package io.countersign.jca;

import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.ProviderException;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The JCA provider {@code Countersign}: a read-only {@code KeyStore} of type {@code COUNTERSIGN}
 * with a ring's keys, and the signature algorithms that use them. It neither verifies nor accepts
 * another provider's keys, so it may stand anywhere in the list of providers.
 *
 * <p>It reads no file and opens no connection until a key store is loaded.
 *
 * <pre>{@code
 * Provider provider = new CountersignProvider("conf=client.conf,wait=10m");
 * KeyStore store = KeyStore.getInstance("COUNTERSIGN", provider);
 * store.load(null, null);
 * Signature signer = Signature.getInstance("SHA256withRSA", provider);
 * signer.initSign((PrivateKey) store.getKey("main", null));
 * signer.update(Files.readAllBytes(Path.of("release.txt")));
 * byte[] signature = signer.sign();
 * }</pre>
 */
public final class CountersignProvider extends Provider {
  private static final long serialVersionUID = 1L;

  private static final String SERVICES = "io.countersign.client.internal.jca.RingServices";
  private static final String KEY = "io.countersign.client.internal.jca.RingPrivateKey";

  /** The object identifiers of the algorithms begin with this. */
  private static final String PKCS1 = "1.2.840.113549.1.1.";

  private final String settings;

  /** Takes its settings from system properties and the environment. */
  public CountersignProvider() {
    this("");
  }

  /**
   * @param settings comma-separated {@code NAME=VALUE} pairs, which override system properties and
   *     the environment: {@code conf}, {@code certificates}, {@code wait}, {@code grant}, {@code
   *     name}
   */
  public CountersignProvider(String settings) {
    super("Countersign", "1", "Signatures by the keys of a Countersign ring");
    this.settings = settings;
    putService(new RingService(this, "KeyStore", "COUNTERSIGN", List.of()));
    signature("SHA256withRSA", PKCS1 + "11");
    signature("SHA384withRSA", PKCS1 + "12");
    signature("SHA512withRSA", PKCS1 + "13");
    signature("RSASSA-PSS", PKCS1 + "10");
    putService(
        new RingService(
            this, "Signature", "Ed25519", List.of("EdDSA", "1.3.101.112", "OID.1.3.101.112")));
    // These only refuse, with the reason. Java would say that no provider supports the key.
    for (String hash : List.of("NONE", "MD5", "SHA1", "SHA224")) {
      putService(new RingService(this, "Signature", hash + "withRSA", List.of()));
    }
  }

  private void signature(String algorithm, String oid) {
    putService(new RingService(this, "Signature", algorithm, List.of(oid, "OID." + oid)));
  }

  /** Returns a new provider with these settings; see the constructor. */
  @Override
  public Provider configure(String settings) {
    return new CountersignProvider(settings);
  }

  /** Creates the implementation in the class loader of the bundled libraries. */
  private static final class RingService extends Service {
    private final String settings;

    RingService(CountersignProvider provider, String type, String algorithm, List<String> aliases) {
      super(provider, type, algorithm, SERVICES, aliases, Map.of());
      settings = provider.settings;
    }

    @Override
    public boolean supportsParameter(Object key) {
      return key != null && key.getClass().getName().startsWith(KEY + "$");
    }

    @Override
    @SuppressWarnings("unchecked")
    public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
      try {
        Object services =
            Class.forName(SERVICES, true, BundledLibraries.loader()).getConstructor().newInstance();
        return ((BiFunction<String, String, Object>) services).apply(getAlgorithm(), settings);
      } catch (ReflectiveOperationException e) {
        throw new ProviderException(
            "the Countersign client is missing: put countersign-jca.jar on the class path as it is",
            e);
      }
    }
  }
}
