package io.countersign.deploy.fuzz;

import io.countersign.deploy.cluster.FrameParts;
import io.countersign.deploy.cluster.Parcel;
import io.countersign.deploy.cluster.ParcelSerializer;
import io.countersign.protocol.internal.node.ContentReceiver;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.SealedEnvelopeSerializer;
import io.countersign.protocol.wire.TransferProtocol;
import io.countersign.protocol.wire.TransferProtocol.ContentPiece;
import io.countersign.protocol.wire.Wire;
import io.countersign.protocol.wire.WireException;
import io.countersign.protocol.wire.WireMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Fuzzes the frames and serialized messages between cluster nodes, and the transfer of large
 * content. {@link Envelopes} covers their contents.
 */
final class Parcels implements Entry {
  private static final Octets ID = Octets.of(new byte[32]);
  private static final int SIZE = Wire.MAX_CONTENT + 1;

  static Map<String, Entry> parts() throws IOException {
    return Map.of("parcel", new Parcels(), "frame", FrameParts.frames(), "transfer", transfer());
  }

  /**
   * Returns a part for the message that comes when all content but its last byte has arrived, or
   * all.
   */
  private static Part transfer() {
    WireMessage bare =
        new AgentProtocol.AskApproval(Scene.REQUEST.id(), "ada", "device-1", "a.b.c", null);
    ContentPiece start = new ContentPiece(ID, SIZE, 0, Octets.of(new byte[SIZE - 1]));
    ContentPiece end = new ContentPiece(ID, SIZE, SIZE - 1, Octets.of(new byte[1]));
    List<TransferProtocol> all =
        List.of(
            end,
            new TransferProtocol.Detached(ID, Wire.typeOf(bare), Octets.of(Wire.encode(bare))));
    return Part.of(
            Form.MESSAGE,
            input -> {
              TransferProtocol message =
                  (TransferProtocol)
                      Wire.decode(Wire.typeOf(Part.selected(all, input)), Part.rest(input));
              ContentReceiver receiver = new ContentReceiver((to, reply) -> {});
              boolean attached = false;
              for (TransferProtocol next :
                  message instanceof ContentPiece
                      ? List.of(start, message, all.get(1))
                      : List.of(start, end, message)) {
                attached = receiver.take("coordinator", next, Duration.ZERO).isPresent();
              }
              Part.accepted(attached);
            },
            Part.numbered(all, Wire::encode))
        .refusing(WireException.class);
  }

  @Override
  public Form form() {
    return Form.OCTETS;
  }

  @Override
  public List<byte[]> samples() {
    SealedEnvelope good = SealedEnvelopeSerializer.read(new Envelopes().samples().get(0));
    return Stream.of(List.of(good), List.of(good, good, good))
        .map(envelopes -> new ParcelSerializer().toBinary(new Parcel("coordinator", envelopes)))
        .toList();
  }

  @Override
  public boolean take(byte[] octets) {
    try {
      return !ParcelSerializer.read(octets).envelopes().isEmpty();
    } catch (WireException refused) {
      return false;
    }
  }
}
