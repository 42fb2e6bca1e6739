package io.countersign.deploy.keyfile;

import io.countersign.client.FormatException;
import io.countersign.client.internal.openpgp.SecretExport;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.bouncycastle.bcpg.PacketTags;

/**
 * Finds the secret keys in an OpenPGP file, armored or binary. Its copies of them cannot be wiped.
 */
final class OpenPgpPackets {
  private static final Pattern BLOCK =
      Pattern.compile("(?s)-----BEGIN PGP PRIVATE KEY BLOCK-----(.*?)(-----END PGP|\\z)");

  private OpenPgpPackets() {}

  static boolean recognises(byte[] file) {
    return isBinary(file)
        || PemBlock.contains(file, "-----BEGIN PGP ")
            && !PemBlock.contains(file, "PRIVATE KEY-----");
  }

  /**
   * Returns true if the file begins with a binary key packet. The first byte has the tag in one of
   * two places (RFC 9580, section 4.2).
   */
  private static boolean isBinary(byte[] file) {
    if (file.length == 0 || file[0] >= 0 || PemBlock.contains(file, "-----BEGIN ")) {
      return false;
    }
    int tag = (file[0] & 0x40) == 0 ? (file[0] & 0x3f) >> 2 : file[0] & 0x3f;
    return tag == PacketTags.SECRET_KEY || tag == PacketTags.PUBLIC_KEY;
  }

  static SecretExport secretKeys(byte[] file) {
    SecretExport export;
    try {
      export = new SecretExport(isBinary(file) ? file : decoded(file));
    } catch (FormatException | IllegalArgumentException e) {
      throw damaged();
    }
    if (!export.hasSecretKey()) {
      throw new CheckFailed(
          "import:type",
          "it holds no secret OpenPGP key: give the output of 'gpg --export-secret-keys KEY'");
    }
    return export;
  }

  private static byte[] decoded(byte[] file) {
    ByteArrayOutputStream packets = new ByteArrayOutputStream();
    for (Matcher block = BLOCK.matcher(new String(file, StandardCharsets.ISO_8859_1));
        block.find(); ) {
      if (block.group(2).isEmpty()) {
        throw damaged();
      }
      // Without the header lines and the checksum.
      String body =
          block
              .group(1)
              .lines()
              .map(String::strip)
              .filter(line -> !line.contains(":") && !line.matches("=.{4}"))
              .collect(Collectors.joining());
      packets.writeBytes(Base64.getMimeDecoder().decode(body));
    }
    return packets.toByteArray();
  }

  static CheckFailed damaged() {
    return new CheckFailed(
        "import:form", "its OpenPGP packets are damaged or cut: export the key again");
  }
}
