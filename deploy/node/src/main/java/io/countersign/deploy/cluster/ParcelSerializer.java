package io.countersign.deploy.cluster;

import akka.serialization.JSerializer;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.SealedEnvelopeSerializer;
import io.countersign.protocol.wire.WireException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Akka serializer for {@link Parcel}. The format is a version byte (1), the sender's name with
 * a one-byte length prefix, then each envelope as {@link SealedEnvelopeSerializer} writes it, with
 * a four-byte big-endian length prefix. Any other input is rejected.
 */
public final class ParcelSerializer extends JSerializer {
  static final int IDENTIFIER = 0x0c5f;

  private static final byte VERSION = 1;
  private static final String CHECK = "parcel:form";

  private final SealedEnvelopeSerializer inner = new SealedEnvelopeSerializer();

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public boolean includeManifest() {
    return false;
  }

  @Override
  public byte[] toBinary(Object object) {
    Parcel parcel = (Parcel) object;
    byte[] from = parcel.from().getBytes(StandardCharsets.US_ASCII);
    List<byte[]> envelopes = parcel.envelopes().stream().map(inner::toBinary).toList();
    int encoded = envelopes.stream().mapToInt(envelope -> Integer.BYTES + envelope.length).sum();
    ByteBuffer out = ByteBuffer.allocate(2 + from.length + encoded);
    out.put(VERSION).put((byte) from.length).put(from);
    envelopes.forEach(envelope -> out.putInt(envelope.length).put(envelope));
    return out.array();
  }

  @Override
  public Object fromBinaryJava(byte[] bytes, @Nullable Class<?> manifest) {
    return read(bytes);
  }

  /**
   * @throws WireException {@code parcel:form}, or as {@link SealedEnvelopeSerializer#read}
   */
  public static Parcel read(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    require(in.remaining() >= 2 && in.get() == VERSION, "not of version " + VERSION);
    String from = new String(take(in, in.get()), StandardCharsets.US_ASCII);
    require(Name.isValid(from), "invalid sender name");
    List<SealedEnvelope> envelopes = new ArrayList<>();
    do {
      require(envelopes.size() < Parcel.MAX_ENVELOPES, "too many envelopes");
      require(in.remaining() >= Integer.BYTES, "cut short");
      envelopes.add(SealedEnvelopeSerializer.read(take(in, in.getInt())));
    } while (in.hasRemaining());
    return new Parcel(from, envelopes);
  }

  private static byte[] take(ByteBuffer in, int length) {
    require(length >= 0 && length <= in.remaining(), "cut short");
    byte[] encoded = new byte[length];
    in.get(encoded);
    return encoded;
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new WireException(CHECK, detail);
    }
  }
}
