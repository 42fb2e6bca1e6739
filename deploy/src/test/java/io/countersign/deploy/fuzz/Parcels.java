package io.countersign.deploy.fuzz;

import io.countersign.deploy.cluster.Parcel;
import io.countersign.deploy.cluster.ParcelSerializer;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.SealedEnvelopeSerializer;
import io.countersign.protocol.wire.WireException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Fuzzes the serialized messages between cluster nodes. {@link Envelopes} covers their contents.
 */
final class Parcels implements Entry {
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
