package io.countersign.deploy.fuzz;

import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.guard.Beat;
import io.countersign.protocol.guard.BeatOpener;
import io.countersign.protocol.guard.BeatRefused;
import io.countersign.protocol.guard.BeatSealer;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.HeadStatement;
import java.util.List;

/** Fuzzes the datagrams that reach a device's heartbeat port. */
final class Beats implements Entry {
  private static final Ring.Party SOURCE = Scene.RING.party("agents-1").orElseThrow();

  private final List<byte[]> samples;

  Beats() {
    Octets life = Octets.of(new byte[16]);
    Octets software = Octets.of(new byte[32]);
    try (BeatSealer sealer =
        new BeatSealer(
            SOURCE.name(),
            SOURCE.serial(),
            life,
            0,
            software,
            Scene.MEMORY.identity(SOURCE.name())::sign)) {
      sealer.add("device-1", DerivedKey.of(new byte[32]));
      long now = Scene.NOW.toEpochMilli();
      HeadStatement head =
          HeadStatement.sign(
              new NodeIdentity(SOURCE.name(), SOURCE.serial()),
              new LogHead(9, "ab".repeat(32)),
              Scene.MEMORY.identity(SOURCE.name())::sign);
      samples =
          List.of(
              sealer.beat("device-1", Beat.Kind.SIGNED, now),
              sealer.beat("device-1", Beat.Kind.SEQUENCE, now + 1),
              sealer.head("device-1", head, now + 2));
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
    try (BeatOpener opener = new BeatOpener("device-1")) {
      opener.add(SOURCE, DerivedKey.of(new byte[32]));
      if (BeatOpener.isHead(octets)) {
        opener.head(octets);
      } else {
        opener.open(octets);
      }
      return true;
    } catch (BeatRefused refused) {
      return false;
    }
  }
}
