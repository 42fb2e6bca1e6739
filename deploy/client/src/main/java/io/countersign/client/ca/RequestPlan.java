package io.countersign.client.ca;

import io.countersign.client.internal.Prepared;
import io.countersign.protocol.evidence.internal.request.OwnRequests;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.bouncycastle.asn1.x500.X500Name;

/**
 * Makes a key's own PKCS#10 request.
 *
 * @param ca true if the key may sign certificates
 */
record RequestPlan(CaKey key, X500Name name, String purpose, boolean ca) implements Plan<Octets> {
  @Override
  public Map<String, String> subject() {
    return Map.of("the command", "ca csr", "the subject", Names.text(name));
  }

  @Override
  public List<Prepared> prepare(Consumer<String> notes) {
    byte[] content = Certificates.request(key, name, ca);
    return List.of(
        Plan.item(key, OwnRequests.CSR_NAME + Names.text(name), purpose, content, Map.of()));
  }

  @Override
  public Octets finish(List<Prepared> items, List<byte[]> signatures, Consumer<String> notes) {
    return Octets.of(Der.signed(items.get(0).content(), signatures.get(0)));
  }
}
