package io.countersign.deploy.fuzz;

import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.guard.BeatRefused;
import io.countersign.protocol.guard.SatelliteAsker;
import io.countersign.protocol.guard.SatelliteResponder;
import io.countersign.protocol.guard.SignedSatelliteOrder;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.HeadStatement;
import java.security.SecureRandom;
import java.util.List;

/** Fuzzes the datagrams between devices, satellites and operators. */
final class Satellites implements Entry {
  private static final Ring.Party SATELLITE = Scene.RING.party("agents-1").orElseThrow();
  private static final Ring.Party DEVICE = Scene.RING.party("device-1").orElseThrow();

  private final List<byte[]> samples;

  Satellites() {
    try (SatelliteAsker asker = asker();
        SatelliteResponder responder = responder()) {
      byte[] question = asker.ask(SATELLITE.name(), Octets.of(new byte[16]));
      HeadStatement head =
          HeadStatement.sign(
              new NodeIdentity(SATELLITE.name(), SATELLITE.serial()),
              new LogHead(9, "ab".repeat(32)),
              Scene.MEMORY.identity(SATELLITE.name())::sign);
      samples = List.of(question, responder.answer(responder.open(question), true, 3, head));
    } catch (BeatRefused e) {
      throw new IllegalStateException(e);
    }
  }

  private static SatelliteAsker asker() {
    SatelliteAsker asker =
        new SatelliteAsker(DEVICE.name(), DEVICE.serial(), Scene.RING.hash(), satellite -> false);
    asker.add(SATELLITE, DerivedKey.of(new byte[32]));
    return asker;
  }

  private static SatelliteResponder responder() {
    SatelliteResponder responder =
        new SatelliteResponder(
            SATELLITE.name(),
            SATELLITE.serial(),
            Scene.RING.hash(),
            Scene.MEMORY.identity(SATELLITE.name())::sign,
            new SecureRandom());
    responder.add(DEVICE, DerivedKey.of(new byte[32]));
    return responder;
  }

  @Override
  public Form form() {
    return Form.OCTETS;
  }

  @Override
  public List<byte[]> samples() {
    return samples;
  }

  /** Dispatches the input by type, as the real ports do. */
  @Override
  public boolean take(byte[] octets) {
    try (SatelliteAsker asker = asker();
        SatelliteResponder responder = responder()) {
      if (SatelliteAsker.isAnswer(octets)) {
        asker.open(octets);
      } else if (SatelliteResponder.isQuestion(octets)) {
        responder.open(octets);
      } else {
        SignedSatelliteOrder.authentic(octets, Scene.RING, SATELLITE.name());
      }
      return true;
    } catch (BeatRefused | EvidenceException refused) {
      return false;
    }
  }
}
