package io.countersign.client.internal.openpgp;

import io.countersign.protocol.internal.text.MarkedText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.bouncycastle.bcpg.ArmoredInputStream;
import org.bouncycastle.bcpg.ArmoredOutputStream;
import org.bouncycastle.bcpg.PacketTags;

/** OpenPGP's ASCII armor (RFC 9580, section 6). */
final class Armor {
  static final String SIGNATURE = "-----BEGIN PGP SIGNATURE-----";
  static final String SIGNATURE_END = "-----END PGP SIGNATURE-----";
  static final String SIGNED_MESSAGE = "-----BEGIN PGP SIGNED MESSAGE-----";
  static final String PUBLIC_KEY = "-----BEGIN PGP PUBLIC KEY BLOCK-----";

  /**
   * In joined files, a block may follow a byte-order mark or an unended line. The colon with which
   * gpg disables its revocation certificates does not match.
   */
  private static final String BEFORE_BLOCK = "(?m)(?:^|(?<=-----))[ \\t\\xef\\xbb\\xbf]*";

  private Armor() {}

  /** Encodes packets. The first one decides the label. */
  static byte[] encode(byte[] packets) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try (OutputStream armor = ArmoredOutputStream.builder().clearHeaders().build(text)) {
      armor.write(packets);
    }
    return text.toByteArray();
  }

  /**
   * Returns the packets of the first block with this header line, or the file itself if it is
   * binary. Indentation and blank lines, which mail adds, are ignored.
   */
  static InputStream packets(byte[] file, String header) throws IOException {
    String text = new String(file, StandardCharsets.ISO_8859_1);
    int start = text.indexOf(header);
    if (start < 0 || isBinary(file)) {
      return new ByteArrayInputStream(file);
    }
    String block =
        text.substring(start + header.length())
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.contains(":"))
            .collect(Collectors.joining("\n", header + "\n\n", "\n"));
    return new ArmoredInputStream(
        new ByteArrayInputStream(block.getBytes(StandardCharsets.ISO_8859_1)));
  }

  static boolean hasLine(String text, String header) {
    return text.lines().map(String::strip).anyMatch(header::equals);
  }

  /** Returns the type of the packet that the file begins with, or -1 if it begins with none. */
  static int firstTag(byte[] file) {
    if (file.length == 0 || (file[0] & 0x80) == 0) {
      return -1;
    }
    return (file[0] & 0x40) == 0 ? (file[0] & 0x3f) >> 2 : file[0] & 0x3f;
  }

  /** Returns a binary file, or the packets of each block with that header in a text. */
  static List<byte[]> blocks(byte[] file, String header) throws IOException {
    if (isBinary(file) || firstTag(file) == PacketTags.SECRET_KEY) {
      return List.of(file);
    }
    String text = new String(MarkedText.toUtf8("the file", file), StandardCharsets.ISO_8859_1);
    String[] pieces = text.split(BEFORE_BLOCK + header, -1);
    if (pieces.length > 1 && text.indexOf(0) >= 0) {
      throw new IOException("armor and binary packets are mixed");
    }
    List<byte[]> all = new ArrayList<>();
    for (int i = 1; i < pieces.length; i++) {
      int end = pieces[i].indexOf("-----END ");
      if (end < 0) {
        throw new IOException("the armor has no end");
      }
      String block = header + pieces[i].substring(0, end) + header.replace("BEGIN", "END");
      all.add(packets(block.getBytes(StandardCharsets.ISO_8859_1), header).readAllBytes());
    }
    return List.copyOf(all);
  }

  private static boolean isBinary(byte[] file) {
    return firstTag(file) == PacketTags.SIGNATURE || firstTag(file) == PacketTags.PUBLIC_KEY;
  }
}
