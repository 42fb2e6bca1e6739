package io.countersign.protocol.internal.unwrap;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Creates the {@link RingSecret}s with which a crypto service requests and opens its domain's root
 * key. {@link DomainRoots} defines their labels.
 */
public final class RootSecrets {
  private static final String HMAC = "HmacSHA256";

  private RootSecrets() {}

  /** Returns the derived root key of a domain: 32 bytes. */
  public static RingSecret derivedRoot(Services.Domain domain) {
    return new Derived(domain.unwrapKey(), DomainRoots.derived(domain));
  }

  /**
   * Returns a rotated root key of a domain, whose versions begin at 2. No version reveals anything
   * about another.
   */
  public static RingSecret rotatedRoot(Services.Domain domain, int version) {
    return new Derived(domain.unwrapKey(), DomainRoots.derived(domain, version));
  }

  /** Returns the root key in a revoked service's capsule, for another service of its domain. */
  public static RingSecret handedOver(WrappedSecret root) {
    return new HandedOver(root);
  }

  private record Derived(String key, String what) implements RingSecret {
    @Override
    public Ring.KeySet keyIn(Ring ring) {
      return WrappedSecret.keyIn(ring, key);
    }

    @Override
    public UnwrapDocument document(Octets recipient, List<String> without) {
      return new UnwrapDocument(
          UnwrapDocument.VERSION, what, Octets.EMPTY, Octets.EMPTY, recipient, without);
    }

    /** HKDF-Extract, with the label as its salt. */
    @Override
    public byte[] open(byte[] root) {
      try {
        Mac mac = Mac.getInstance(HMAC);
        mac.init(new SecretKeySpec(DomainRoots.label(key, what).toByteArray(), HMAC));
        return mac.doFinal(root);
      } catch (GeneralSecurityException missing) {
        throw new IllegalStateException("every JDK has " + HMAC, missing);
      } finally {
        Arrays.fill(root, (byte) 0);
      }
    }
  }

  private record HandedOver(WrappedSecret former) implements RingSecret {
    @Override
    public Ring.KeySet keyIn(Ring ring) {
      return former.keyIn(ring);
    }

    @Override
    public UnwrapDocument document(Octets recipient, List<String> without) {
      String what = former.what() + DomainRoots.FROM + former.requester();
      return new UnwrapDocument(
          UnwrapDocument.VERSION, what, former.capsule(), former.proof(), recipient, without);
    }

    @Override
    public byte[] open(byte[] root) {
      return former.open(root);
    }
  }
}
