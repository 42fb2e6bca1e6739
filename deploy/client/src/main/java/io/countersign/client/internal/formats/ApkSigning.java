package io.countersign.client.internal.formats;

import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/**
 * Recognises the bytes that Android's apksigner asks to have signed, and describes them for
 * approvers. The tool asks for one signature for each scheme, so people need to know that their
 * first approval is not the last.
 */
public final class ApkSigning {
  /** Android's numbers for PSS and PKCS#1 v1.5, each with SHA-256 and SHA-512. */
  private static final Set<Integer> RSA_ALGORITHMS = Set.of(0x101, 0x102, 0x103, 0x104);

  private static final int V4_SHA256 = 1;
  private static final int V4_LOG2_BLOCK_SIZE = 12;
  private static final int V1_HEAD_BYTES = 512;

  private ApkSigning() {}

  /** Returns which of an APK's signatures the bytes look like, and whether more may follow. */
  public static Optional<String> describe(Octets content) {
    return scheme(content.toByteArray())
        .map(scheme ->
            "This looks like scheme v%d of an Android APK. %s"
                .formatted(
                    scheme,
                    scheme == 4
                        ? "It is the last scheme."
                        : "Expect more requests: one for each further scheme in use, up to v4."));
  }

  private static Optional<Integer> scheme(byte[] content) {
    String head =
        new String(content, 0, Math.min(content.length, V1_HEAD_BYTES), StandardCharsets.US_ASCII);
    if (head.startsWith("Signature-Version: ") && head.contains("\nX-Android-APK-Signed: ")) {
      return Optional.of(1);
    }
    try {
      return isV4(ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN))
          ? Optional.of(4)
          : v2OrV3(ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN));
    } catch (BufferUnderflowException somethingElse) {
      return Optional.empty();
    }
  }

  /**
   * Recognises scheme v4, which begins with its own size, the file's size and the parameters of the
   * hash tree.
   */
  private static boolean isV4(ByteBuffer data) {
    return data.getInt() == data.limit()
        && data.getLong() > 0
        && data.getInt() == V4_SHA256
        && data.get() == V4_LOG2_BLOCK_SIZE;
  }

  /**
   * Returns 2 or 3 for data of those schemes. Both have digests, certificates and attributes; v3
   * has two API levels before the attributes.
   */
  private static Optional<Integer> v2OrV3(ByteBuffer data) {
    ByteBuffer firstDigest = field(field(data));
    ByteBuffer firstCertificate = field(field(data));
    if (!RSA_ALGORITHMS.contains(firstDigest.getInt()) || !firstCertificate.hasRemaining()) {
      return Optional.empty();
    }
    int attributes = data.remaining() - 3 * Integer.BYTES;
    boolean hasLevels =
        attributes >= 0 && data.getInt(data.position() + 2 * Integer.BYTES) == attributes;
    return Optional.of(hasLevels ? 3 : 2);
  }

  private static ByteBuffer field(ByteBuffer data) {
    int length = data.getInt();
    if (length < 0 || length > data.remaining()) {
      throw new BufferUnderflowException();
    }
    ByteBuffer field = data.slice(data.position(), length).order(ByteOrder.LITTLE_ENDIAN);
    data.position(data.position() + length);
    return field;
  }
}
