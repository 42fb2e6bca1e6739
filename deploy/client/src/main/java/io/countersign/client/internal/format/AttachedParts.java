package io.countersign.client.internal.format;

import io.countersign.protocol.thresholdrsa.Octets;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;

/**
 * The parts of a result that cannot be derived from its input or request. Each part has been
 * verified as far as it can be offline.
 *
 * @param chain the signer's certificate first
 * @param values further options and state for {@code attach}
 * @param furtherSignature follows the request's own, in a format that has two
 */
public record AttachedParts(
    List<X509Certificate> chain, Map<String, String> values, Octets furtherSignature) {
  public static final AttachedParts NONE = of(Map.of());

  public static AttachedParts of(Map<String, String> values) {
    return new AttachedParts(List.of(), values, Octets.EMPTY);
  }
}
