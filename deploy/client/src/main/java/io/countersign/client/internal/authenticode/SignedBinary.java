package io.countersign.client.internal.authenticode;

import io.countersign.client.FormatException;
import io.countersign.client.internal.cms.SignerParts;
import io.countersign.client.internal.format.AttachedParts;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.cms.ContentInfo;
import org.bouncycastle.cms.CMSException;
import org.bouncycastle.cms.CMSSignedData;

/** Writes and verifies the signed copy of a binary. */
final class SignedBinary {
  private SignedBinary() {}

  private static Embedder embedder() {
    return ServiceLoader.load(Embedder.class)
        .findFirst()
        .orElseThrow(() ->
            new FormatException(
                "signing an MSI needs the library deploy-admin: add it to the class path"));
  }

  /** Fills an empty file with the input, its signatures and a new one. */
  static void write(Path input, ContentInfo signature, Path copy) throws IOException {
    try (FileBytes file = new FileBytes(input)) {
      Binary binary = Binary.of(file);
      if (binary instanceof PeImage image) {
        image.writeWith(table(image, file, signature), copy);
        return;
      }
      Embedder embedder = embedder();
      try (FileChannel out = FileChannel.open(copy, StandardOpenOption.WRITE)) {
        file.copyTo(file.size(), out);
        ((MsiPackage) binary).container().eraseFreeSectors(out);
      }
      try {
        embedder.embed(copy, new CMSSignedData(signature));
      } catch (IOException | CMSException | RuntimeException e) {
        // The libraries report damage with many types, and a full disk with one of them.
        throw file.refused(
            "cannot take a signature (" + Printable.cause(e) + ")",
            "check the output's disk, or build the file again");
      }
    }
  }

  /**
   * Returns the certificate table with a signature added. Firmware reads every entry, so a UEFI
   * binary gets a new one. Windows reads only the first, so a further signature is nested there.
   * Jsign is not used, because it reorders signatures and changes their version.
   */
  private static List<byte[]> table(PeImage image, FileBytes file, ContentInfo added)
      throws IOException {
    List<byte[]> entries = new ArrayList<>(image.signatures());
    if (entries.isEmpty() || image.type() == Binary.Type.UEFI) {
      entries.add(added.getEncoded(ASN1Encoding.DER));
    } else {
      entries.set(0, StoredSignature.allOf(image, file).get(0).nesting(added));
    }
    return entries;
  }

  static List<StoredSignature> signatures(Path signed) throws IOException {
    try (FileBytes file = new FileBytes(signed)) {
      return StoredSignature.allOf(Binary.of(file), file);
    } catch (FormatException e) {
      throw DetachedSignatures.asVerdict(e);
    }
  }

  /**
   * Verifies the key's signature in a binary, and that it also fits any given original. Returns the
   * name of its hash function.
   */
  static String verify(Path signed, Optional<Path> original, PublicKey key) throws IOException {
    List<StoredSignature> all = signatures(signed);
    if (all.isEmpty()) {
      throw DetachedSignatures.unsigned(signed + " has no Authenticode signature");
    }
    List<StoredSignature> own = all.stream().filter(one -> one.isBy(key)).toList();
    for (StoredSignature one : own) {
      if (isFor(one, signed)) {
        if (original.isPresent() && !isFor(one, original.get())) {
          throw DetachedSignatures.bad(signed + " is not a signed copy of " + original.get());
        }
        return one.hash().orElseThrow();
      }
    }
    if (own.isEmpty() && all.stream().allMatch(one -> one.namesAnotherKey(key))) {
      throw new FormatException(
          FormatException.Kind.WRONG_KEY, "the Authenticode signature was made with another key");
    }
    throw !own.isEmpty() && own.stream().allMatch(one -> one.hash().isEmpty())
        ? DetachedSignatures.unsupportedHash()
        : DetachedSignatures.changed();
  }

  /** As {@link AuthenticodeFormat#attachedParts}. The newest signature is the last. */
  static AttachedParts attachedParts(Path signed, FormatOptions given, Octets signature)
      throws IOException {
    List<ContentInfo> newestFirst = new ArrayList<>();
    signatures(signed).forEach(one -> newestFirst.add(0, one.data().toASN1Structure()));
    return SignerParts.of(newestFirst, Spc.TIME_STAMP, given, signature);
  }

  /** Returns a remark on data in an MSI's unused sectors, or the empty string. */
  static String leftovers(Path signed) throws IOException {
    try (FileBytes file = new FileBytes(signed)) {
      int count =
          Binary.of(file) instanceof MsiPackage msi ? msi.container().leftovers().cardinality() : 0;
      return count == 0
          ? ""
          : "; the file has unsigned data in " + count + " of its unused sectors";
    }
  }

  private static boolean isFor(StoredSignature signature, Path path) throws IOException {
    try (FileBytes file = new FileBytes(path)) {
      return signature.isFor(Binary.of(file));
    } catch (FormatException damagedOrForeign) {
      return false;
    }
  }
}
