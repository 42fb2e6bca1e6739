package io.countersign.deploy.fuzz;

import io.countersign.deploy.link.LinkFrames;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.EnvelopeSealer;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.SealedEnvelopeSerializer;
import io.countersign.protocol.wire.WireException;
import java.security.SecureRandom;
import java.util.List;

/**
 * Fuzzes the frames between a device and its message server, and the messages that the server
 * forwards.
 */
@SuppressWarnings("ShortCircuitBoolean") // Both readers must run.
final class Links implements Entry {
  private final List<byte[]> samples;

  Links() {
    try (EnvelopeSealer sealer =
        new EnvelopeSealer(
            "device-1",
            Scene.RING,
            Scene.MEMORY.identity("device-1")::sign,
            Scene.MEMORY.agreement("device-1"),
            Scene.CLOCK,
            new SecureRandom())) {
      SealedEnvelope good = sealer.seal(TestRing.COORDINATOR, new DeviceProtocol.Probe(7));
      samples =
          List.of(
              LinkFrames.fromDevice(TestRing.COORDINATOR, Scene.REQUEST.id(), good),
              new SealedEnvelopeSerializer().toBinary(good));
    }
  }

  @Override
  public Form form() {
    return Form.OCTETS;
  }

  @Override
  public List<byte[]> samples() {
    return samples;
  }

  @Override
  public boolean take(byte[] octets) {
    return reads(octets, true) | reads(octets, false);
  }

  private static boolean reads(byte[] octets, boolean fromDevice) {
    try {
      LinkFrames.read(octets, fromDevice);
      return true;
    } catch (WireException refused) {
      return false;
    }
  }
}
