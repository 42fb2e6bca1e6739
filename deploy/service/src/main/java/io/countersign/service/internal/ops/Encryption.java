package io.countersign.service.internal.ops;

import io.countersign.service.internal.ServiceException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;

/**
 * Encrypts and decrypts. Managed data is a compact JWE. Large managed data is a line with a JWE
 * that holds a key, followed by {@link Segments} under that key.
 */
final class Encryption {
  /** Room for the JWE or JWS of {@link Plaintext#IN_MEMORY} bytes. */
  static final int MAX_COMPACT = Plaintext.IN_MEMORY / 3 * 4 + 2 * Header.MAX_ENCODED;

  private static final int JWE_PARTS = 5;

  private final Keys keys;
  private final RawEncryption raw;

  Encryption(Keys keys, RawEncryption raw) {
    this.keys = keys;
    this.raw = raw;
  }

  byte[] encrypt(Call call, byte[] context, byte[] plaintext) throws GeneralSecurityException {
    return call.outgoing().managed()
        ? seal(call, context, plaintext, false)
        : raw.encrypt(keys.current(call), context, plaintext);
  }

  void encrypt(Call call, byte[] context, Plaintext plaintext, OutputStream out)
      throws GeneralSecurityException, IOException {
    if (plaintext.isWhole()) {
      out.write(encrypt(call, context, plaintext.bytes()));
      return;
    }
    if (!call.outgoing().managed()) {
      throw unmanagedTooLarge();
    }
    byte[] key = Envelope.random(Segments.KEY);
    byte[] line = seal(call, context, key, true);
    out.write(line);
    out.write('\n');
    Segments.encrypt(key, line, plaintext, out);
  }

  static ServiceException unmanagedTooLarge() {
    return ServiceException.tooLarge(
        "unmanaged encryption takes at most 1 MiB: split the data, or use a managed rule");
  }

  private byte[] seal(Call call, byte[] context, byte[] plaintext, boolean segmented)
      throws GeneralSecurityException {
    Keys.Version key = keys.current(call);
    Envelope envelope = Envelope.create(key);
    byte[] header =
        Header.of(call, key.mechanism(), key.uid())
            .forEncryption(envelope.ephemeral(), segmented)
            .encode();
    Envelope.Sealed sealed = envelope.seal(associated(header, context), plaintext);
    return Compact.join(
        header,
        Compact.encode(envelope.wrapped()),
        Compact.encode(sealed.iv()),
        Compact.encode(sealed.text()),
        Compact.encode(sealed.tag()));
  }

  /**
   * Decrypts data of either format.
   *
   * @param start all of the data, or more than {@link #MAX_COMPACT} bytes of it
   */
  Plaintext decrypt(Call call, byte[] context, byte[] start, InputStream rest) throws IOException {
    try {
      if (!call.incoming().managed()) {
        return Plaintext.of(call.type(), openRaw(call, context, start));
      }
      int lineEnd = Compact.indexOf(start, '\n', 0, Math.min(start.length, 2 * Header.MAX_ENCODED));
      if (lineEnd > 0 && start.length - lineEnd > Segments.KEY) {
        byte[] line = Arrays.copyOf(start, lineEnd);
        InputStream segments =
            new SequenceInputStream(
                new ByteArrayInputStream(start, lineEnd + 1, start.length - lineEnd - 1), rest);
        return Plaintext.read(
            call.type(), Segments.decrypt(open(call, context, line, true), line, segments));
      }
      if (start.length > MAX_COMPACT) {
        throw Rejected.malformed();
      }
      return Plaintext.of(call.type(), open(call, context, start, false));
    } catch (GeneralSecurityException e) {
      throw Rejected.notAuthentic();
    }
  }

  private byte[] open(Call call, byte[] context, byte[] jwe, boolean segmented)
      throws GeneralSecurityException {
    byte[][] parts = Compact.split(jwe, JWE_PARTS);
    Header header = Header.decode(parts[0]);
    if (header.segmented() != segmented) {
      throw Rejected.malformed();
    }
    Envelope.Sealed sealed =
        new Envelope.Sealed(
            Compact.decode(parts[2]), Compact.decode(parts[3]), Compact.decode(parts[4]));
    return Envelope.recover(keys.named(call, header), Compact.decode(parts[1]), header.ephemeral())
        .open(associated(parts[0], context), sealed);
  }

  /** The context is the JWE AAD of RFC 7516, section 5.1, step 14. The output does not hold it. */
  private static byte[] associated(byte[] header, byte[] context) {
    return context.length == 0 ? header : Compact.join(header, Compact.encode(context));
  }

  private byte[] openRaw(Call call, byte[] context, byte[] data) {
    if (data.length > MAX_COMPACT) {
      throw Rejected.malformed();
    }
    for (Keys.Version key : keys.candidates(call)) {
      Optional<byte[]> plaintext = raw.decrypt(key, context, data);
      if (plaintext.isPresent()) {
        call.used(key.uid(), key.mechanism());
        return plaintext.get();
      }
    }
    throw Rejected.notAuthentic();
  }
}
