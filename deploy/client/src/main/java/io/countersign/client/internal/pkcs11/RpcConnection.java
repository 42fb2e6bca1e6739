package io.countersign.client.internal.pkcs11;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.nio.ByteBuffer;

/**
 * The framing of p11-kit's protocol. Each side first sends one byte, the protocol version. A frame
 * then has three 32-bit numbers (a serial number, and the lengths of its options and its message),
 * the options, and the message.
 */
final class RpcConnection {
  /** Longer input has to be signed in parts. */
  static final int MAX_MESSAGE = 2 * 1024 * 1024;

  private static final int MAX_OPTIONS = 4096;
  private static final int HEADER = 3 * Integer.BYTES;

  /** Every client can fall back to this version, which has the functions of PKCS#11 2.40. */
  private static final int VERSION = 0;

  private RpcConnection() {}

  /**
   * Answers requests until the input ends.
   *
   * @throws ProtocolException if a frame is malformed or too long
   */
  static void serve(InputStream input, OutputStream out, TokenCalls calls) throws IOException {
    DataInputStream in = new DataInputStream(input);
    if (in.read() < 0) {
      return;
    }
    out.write(VERSION);
    for (byte[] head = in.readNBytes(HEADER); head.length > 0; head = in.readNBytes(HEADER)) {
      if (head.length < HEADER) {
        throw new EOFException();
      }
      ByteBuffer header = ByteBuffer.wrap(head);
      int serial = header.getInt();
      int optionsLength = bounded(header.getInt(), MAX_OPTIONS);
      byte[] request = new byte[bounded(header.getInt(), MAX_MESSAGE)];
      in.readFully(new byte[optionsLength]);
      in.readFully(request);
      byte[] response = calls.answer(request);
      out.write(new RpcWriter().uint32(serial).uint32(0).string(response).toByteArray());
    }
  }

  private static int bounded(int length, int max) throws ProtocolException {
    if (length < 0 || length > max) {
      throw new ProtocolException(
          "a frame announces %s bytes, and the limit is %d: sign long input in parts, or by its digest"
              .formatted(Integer.toUnsignedString(length), max));
    }
    return length;
  }
}
