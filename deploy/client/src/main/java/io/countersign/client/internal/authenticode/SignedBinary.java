package io.countersign.client.internal.authenticode;

import io.countersign.client.FormatException;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.internal.text.Printable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import org.bouncycastle.asn1.cms.ContentInfo;
import org.bouncycastle.cms.CMSException;
import org.bouncycastle.cms.CMSSignedData;

/** Writes and verifies the signed copy of a binary. */
final class SignedBinary {
  private SignedBinary() {}

  static Embedder embedder() {
    return ServiceLoader.load(Embedder.class)
        .findFirst()
        .orElseThrow(
            () ->
                new FormatException(
                    "writing Authenticode needs the library deploy-admin: add it to the class path"));
  }

  /** Fills an empty file with the input, its signatures and a new one. */
  static void write(Path input, ContentInfo signature, Path copy) throws IOException {
    Embedder embedder = embedder();
    try (FileBytes file = new FileBytes(input)) {
      Binary binary = Binary.of(file);
      List<CMSSignedData> all = new ArrayList<>();
      StoredSignature.allOf(binary, file).forEach(earlier -> all.add(earlier.data()));
      try (FileChannel out = FileChannel.open(copy, StandardOpenOption.WRITE)) {
        file.copyTo(out);
        if (binary instanceof PeImage image) {
          // Jsign adds the old checksum to the new one unless the field is aligned.
          out.write(ByteBuffer.allocate(Integer.BYTES), image.checksumOffset());
        }
      }
      try {
        all.add(new CMSSignedData(signature));
        if (binary.type() == Binary.Type.MSI) {
          embedder.intoMsi(copy, all);
        } else {
          embedder.intoPe(copy, all);
        }
      } catch (IOException | CMSException | RuntimeException e) {
        // The libraries report damage with many types, and a full disk with one of them.
        throw file.refused(
            "cannot take a signature (" + Printable.cause(e) + ")",
            "check the output's disk, or build the file again");
      }
    }
  }

  static List<StoredSignature> signatures(Path signed) throws IOException {
    try (FileBytes file = new FileBytes(signed)) {
      return StoredSignature.allOf(Binary.of(file), file);
    } catch (FormatException e) {
      throw DetachedSignatures.bad(Causes.of(e));
    }
  }

  /** Returns the hash function of the key's signature, which must hold for the original too. */
  static String verify(Path signed, Optional<Path> original, PublicKey key) throws IOException {
    List<StoredSignature> all = signatures(signed);
    if (all.isEmpty()) {
      throw DetachedSignatures.bad(signed + " is not signed");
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
        ? DetachedSignatures.bad("its hash function is not accepted: ask for SHA-256")
        : DetachedSignatures.changed();
  }

  private static boolean isFor(StoredSignature signature, Path path) throws IOException {
    try (FileBytes file = new FileBytes(path)) {
      return signature.isFor(Binary.of(file));
    } catch (FormatException damagedOrForeign) {
      return false;
    }
  }
}
