package io.countersign.protocol.internal.x509;

import java.net.URI;
import java.net.URISyntaxException;
import org.bouncycastle.util.IPAddress;

/** Checks IP addresses that are written for certificates. */
public final class IpAddresses {
  private IpAddresses() {}

  /** Returns true for a complete IPv4 or IPv6 address. */
  public static boolean isValid(String text) {
    // Bouncy Castle also passes IPv6 addresses that end too early, and then fails to encode them.
    try {
      return IPAddress.isValid(text)
          && (!text.contains(":") || new URI("//[" + text + "]").getHost() != null);
    } catch (URISyntaxException e) {
      return false;
    }
  }
}
