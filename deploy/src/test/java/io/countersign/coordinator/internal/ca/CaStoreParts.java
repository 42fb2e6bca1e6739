package io.countersign.coordinator.internal.ca;

import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Fuzz targets for the coordinator's CA database. */
public final class CaStoreParts {
  private CaStoreParts() {}

  public static Map<String, Entry> of(byte[] certificate) {
    Ring.KeySet key = Scene.RING.key(TestRing.MAIN).orElseThrow();
    return Map.of(
        "ca-entry",
            Part.of(
                    Form.OCTETS,
                    stored ->
                        Part.same(
                            Octets.of(stored), Octets.of(CaEntry.decode("entry", stored).encode())),
                    new CaEntry(CaEntry.NO_REQUEST, Octets.of(certificate)).encode())
                .refusing(IOException.class),
        "ca-chain",
            Part.of(
                Form.OCTETS,
                der -> {
                  KeyChain chain = new KeyChain(List.of(Octets.of(der), Octets.of(certificate)));
                  Part.same(chain, KeyChain.decode(chain.encode()));
                  Part.refusedBy(EvidenceException.class, () -> chain.requireOf(key));
                },
                certificate));
  }
}
