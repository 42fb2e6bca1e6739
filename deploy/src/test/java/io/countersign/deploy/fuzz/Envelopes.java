package io.countersign.deploy.fuzz;

import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.EnvelopeSealer;
import io.countersign.protocol.wire.Openings;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.SealedEnvelopeSerializer;
import io.countersign.protocol.wire.WireException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;

/**
 * Fuzzes envelopes from the network, and their openings (CBOR maps) under a valid sender's
 * signature.
 */
final class Envelopes implements Entry {
  private static final String DEVICE = "device-1";
  private static final int MAP = 0xa0;

  private final SealedEnvelope good;

  Envelopes() {
    try (EnvelopeSealer sealer =
        new EnvelopeSealer(
            TestRing.COORDINATOR,
            Scene.RING,
            Scene.MEMORY.identity(TestRing.COORDINATOR)::sign,
            Scene.MEMORY.agreement(TestRing.COORDINATOR),
            Scene.CLOCK,
            new SecureRandom())) {
      good = sealer.seal(DEVICE, new DeviceProtocol.Probe(7));
    }
  }

  @Override
  public Form form() {
    return Form.OCTETS;
  }

  @Override
  public List<byte[]> samples() {
    return List.of(new SealedEnvelopeSerializer().toBinary(good), good.opening().toByteArray());
  }

  @Override
  public boolean take(byte[] octets) {
    try (EnvelopeOpener opener =
        new EnvelopeOpener(
            DEVICE,
            Scene.RING,
            Set.of(Role.COORDINATOR),
            Scene.MEMORY.agreement(DEVICE),
            Scene.CLOCK)) {
      boolean opening = octets.length > 0 && (octets[0] & 0xe0) == MAP;
      SealedEnvelope envelope =
          opening
              ? Openings.with(good, Octets.of(octets), Scene.MEMORY.identity(TestRing.COORDINATOR))
              : SealedEnvelopeSerializer.read(octets);
      opener.open(envelope);
      return true;
    } catch (WireException refused) {
      return octets.length > 0
          && refused.check().equals("envelope:seal")
          && Octets.of(octets).equals(good.opening());
    }
  }
}
