package io.countersign.sheets.internal.documents;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.client.internal.formats.ApkSigning;
import io.countersign.client.internal.formats.SigningInputs;
import io.countersign.client.internal.jar.JarFormat;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Guesses whether an outside tool, such as jarsigner, derived a request's bytes from a file. {@link
 * CopyComparison} needs that when a request does not describe its file: an approver's copy may then
 * be the right file although it differs from those bytes.
 */
final class OtherTools {
  /** How files that embed a signature begin: ZIP, RPM, PE, MSI, PDF and ELF. */
  private static final List<String> CONTAINERS =
      List.of("504b0304", "edabeedb", "4d5a", "d0cf11e0", "25504446", "7f454c46");

  private static final int MAGIC_BYTES = 4;
  private static final int HASH_BYTES = 64;
  private static final Pattern XML_SIGNATURE = Pattern.compile("<(\\w++:)?SignedInfo");

  private OtherTools() {}

  static boolean mayHaveMade(Octets content, Path copy) throws IOException {
    byte[] bytes = content.toByteArray();
    if (SigningInputs.describe(bytes).isPresent()) {
      return false;
    }
    String text = new String(bytes, ISO_8859_1);
    return JarFormat.isSignatureFile(bytes)
        || List.of(ContentKind.CMS, ContentKind.JWS).contains(ContentKind.of(bytes))
        || ApkSigning.describe(content).isPresent()
        || XML_SIGNATURE.matcher(text).lookingAt()
        || (text.indexOf('\0') >= 0 && !isContainer(bytes) && isContainer(copy));
  }

  /**
   * Returns true if the content may be another tool's hash of the copy. An Ed25519 key takes no
   * digest, so a tool that hashes first sends the hash as the message.
   */
  static boolean mayHaveHashed(SignatureAlgorithm algorithm, byte[] content, Path copy)
      throws IOException {
    return algorithm == SignatureAlgorithm.ED25519
        && content.length == HASH_BYTES
        && Files.size(copy) != HASH_BYTES
        && !Arrays.equals(new String(content, UTF_8).getBytes(UTF_8), content);
  }

  private static boolean isContainer(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return isContainer(in.readNBytes(MAGIC_BYTES));
    }
  }

  private static boolean isContainer(byte[] bytes) {
    String head = HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, MAGIC_BYTES));
    return CONTAINERS.stream().anyMatch(head::startsWith);
  }
}
