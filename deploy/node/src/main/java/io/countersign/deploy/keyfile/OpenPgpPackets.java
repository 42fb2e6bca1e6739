package io.countersign.deploy.keyfile;

import io.countersign.protocol.thresholdrsa.CheckFailed;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.openpgp.PGPSecretKeyRing;
import org.bouncycastle.openpgp.bc.BcPGPObjectFactory;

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

  static List<PGPSecretKeyRing> secretRings(byte[] file) {
    List<PGPSecretKeyRing> rings = new ArrayList<>();
    try {
      BcPGPObjectFactory objects = new BcPGPObjectFactory(isBinary(file) ? file : decoded(file));
      for (Object one = objects.nextObject(); one != null; one = objects.nextObject()) {
        if (one instanceof PGPSecretKeyRing ring) {
          rings.add(ring);
        }
      }
    } catch (IOException | RuntimeException e) {
      // The library throws many unchecked types, whose messages could quote key bytes.
      throw damaged();
    }
    if (rings.isEmpty()) {
      throw new CheckFailed(
          "import:type",
          "it holds no secret OpenPGP key: give the output of 'gpg --export-secret-keys KEY'");
    }
    return rings;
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
