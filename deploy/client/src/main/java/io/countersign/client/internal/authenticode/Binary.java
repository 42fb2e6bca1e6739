package io.countersign.client.internal.authenticode;

import io.countersign.client.FormatException;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.List;

/**
 * A PE or MSI file that can hold Authenticode signatures, open for reading. It is parsed without
 * Jsign, which approvers' nodes lack.
 */
sealed interface Binary permits PeImage, MsiPackage {
  int MAX_SIGNATURE_BYTES = 1024 * 1024;

  enum Type {
    EXE,
    DLL,
    UEFI,
    MSI
  }

  /**
   * Opens a file as PE or MSI, by its first bytes.
   *
   * @throws FormatException if the file is damaged or of another kind
   */
  static Binary of(FileBytes file) throws IOException {
    byte[] head = file.head();
    if (PeImage.recognises(head)) {
      return new PeImage(file);
    }
    if (CompoundFile.recognises(head)) {
      return new MsiPackage(file);
    }
    throw file.foreign();
  }

  Type type();

  /**
   * Updates the digest with all bytes that a signature covers. Adding a signature does not change
   * those.
   */
  void digest(MessageDigest digest) throws IOException;

  default Octets digest(String hash) throws IOException {
    MessageDigest digest = DocumentDigests.digest(hash);
    digest(digest);
    return Octets.of(digest.digest());
  }

  /** Returns each stored ContentInfo, with any padding. */
  List<byte[]> signatures() throws IOException;

  /** Returns the side effects of signing that the requester should know of. */
  default List<String> notices() throws IOException {
    return List.of();
  }
}
