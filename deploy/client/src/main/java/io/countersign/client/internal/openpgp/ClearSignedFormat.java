package io.countersign.client.internal.openpgp;

import static io.countersign.client.internal.format.DetachedSignatures.bad;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.countersign.client.FormatException;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.bouncycastle.openpgp.PGPSignature;

/** A text with its OpenPGP signature, as {@code gpg --clearsign} makes and apt's InRelease is. */
public final class ClearSignedFormat extends DocumentSignature {
  private static final String ESCAPE = "- ";
  private static final Pattern HASH_HEADER =
      Pattern.compile("Hash: (?:SHA(?:1|224|256|384|512)(?: ?, ?|$)){1,5}");

  /** The names in a message's Hash headers, and its signature block. */
  private record Frame(Set<String> hashes, Octets block) {
    /** RFC 9580 ignores the names, but gpgv computes only the hashes that are listed. */
    void requireListed(PGPSignature one) {
      Optional<String> used =
          Trailer.algorithm(one.getHashAlgorithm()).map(ClearSignedFormat::hashName);
      if (!hashes.isEmpty() && used.isPresent() && !hashes.contains(used.get())) {
        throw bad("the Hash header lacks " + used.get() + ", so gpg rejects the signed message");
      }
    }
  }

  public ClearSignedFormat() {
    super(PGPSignature.CANONICAL_TEXT_DOCUMENT, "OpenPGP cleartext signature");
  }

  @Override
  public String name() {
    return "openpgp-clear";
  }

  @Override
  public String output(String input) {
    return input + ".asc";
  }

  @Override
  public Set<String> parameters() {
    return Set.of();
  }

  @Override
  public boolean coversEveryByte() {
    return false;
  }

  @Override
  InputStream data(Path document) throws IOException {
    return new ClearText(Files.newInputStream(document)).canonical();
  }

  @Override
  List<PGPSignature> read(Optional<Path> document, Path signature, OutputStream data)
      throws IOException {
    return Signatures.require(split(signature, data).block().toByteArray());
  }

  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, OutputStream out)
      throws IOException {
    Trailer trailer = trailer(options);
    MessageDigest written = DocumentDigests.digest(options.algorithm().hashAlgorithm());
    OutputStream buffered = new BufferedOutputStream(out);
    buffered.write(
        ClearText.bytes(
            Armor.SIGNED_MESSAGE + "\nHash: " + hashName(options.algorithm()) + "\n\n"));
    try (ClearText text = new ClearText(Files.newInputStream(input))) {
      boolean first = true;
      for (String line = text.next(); line != null; line = text.next()) {
        // Mail programs alter lines that begin with "From ".
        String escape = line.startsWith("-") || line.startsWith("From ") ? ESCAPE : "";
        buffered.write(ClearText.bytes((first ? "" : "\n") + escape + line));
        written.update(ClearText.bytes((first ? "" : "\r\n") + line));
        first = false;
      }
    }
    if (!Octets.of(written.digest(trailer.bytes())).equals(trailer.digest(prepared.toBeSigned()))) {
      throw new FormatException(
          FormatException.Kind.CHANGED, input + " changed while it was signed: restore it");
    }
    buffered.write('\n');
    buffered.write(armored(trailer.signature(prepared.toBeSigned(), signature), options));
    buffered.flush();
  }

  private static String hashName(SignatureAlgorithm algorithm) {
    return algorithm.hashAlgorithm().replace("-", "");
  }

  @Override
  public boolean recognises(byte[] head) {
    return Armor.hasLine(DetachedSignatures.text(head), Armor.SIGNED_MESSAGE);
  }

  @Override
  String verify(Optional<Path> document, Path signature, Signatures.Verifier verifier)
      throws IOException {
    // The signature follows the text but says how to hash it, so the file is read twice.
    Frame frame = split(signature, OutputStream.nullOutputStream());
    List<PGPSignature> found = Signatures.require(frame.block().toByteArray());
    found.forEach(frame::requireListed);
    MessageDigest signed = DocumentDigests.digest("SHA-256");
    String details =
        verifier.verify(
            found,
            out -> {
              signed.reset();
              split(signature, new DigestOutputStream(out, signed));
            });
    if (document.isPresent() && !Octets.of(signed.digest()).equals(sha256(document.get()))) {
      throw bad("the signed text is not that of the document");
    }
    return "good OpenPGP cleartext signature " + details;
  }

  /** Returns the text that a file's signatures cover, with a line feed after each line. */
  public static byte[] text(Path signed) throws IOException {
    ByteArrayOutputStream canonical = new ByteArrayOutputStream();
    split(signed, canonical);
    return ClearText.bytes(canonical.toString(ISO_8859_1).replace("\r\n", "\n") + "\n");
  }

  private Octets sha256(Path document) throws IOException {
    MessageDigest digest = DocumentDigests.digest("SHA-256");
    try (InputStream in = data(document)) {
      in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    } catch (FormatException notText) {
      throw bad("the signed text is not that of the document");
    }
    return Octets.of(digest.digest());
  }

  /**
   * Writes the text as it is hashed, and returns its frame. Whatever else the file holds is
   * rejected, because a reader would take it for signed.
   */
  private static Frame split(Path file, OutputStream canonical) throws IOException {
    try (ClearText text = new ClearText(TextFile.open(file, DetachedSignatures.MAX_BYTES))) {
      if (!Armor.SIGNED_MESSAGE.equals(nextNotBlank(text))) {
        throw bad("there is unsigned text before the signed message");
      }
      Set<String> hashes = new HashSet<>();
      for (String line = required(text); !line.isEmpty(); line = required(text)) {
        if (!HASH_HEADER.matcher(line).matches()) {
          throw bad("the signed message has an unsigned header other than Hash");
        }
        hashes.addAll(List.of(line.substring("Hash: ".length()).split(" ?, ?", -1)));
      }
      String separator = "";
      for (String line = required(text); !line.equals(Armor.SIGNATURE); line = required(text)) {
        if (line.startsWith("-") && !line.startsWith(ESCAPE)) {
          throw bad("a line of the signed text begins with a dash that is not escaped");
        }
        String plain = line.startsWith(ESCAPE) ? line.substring(ESCAPE.length()) : line;
        canonical.write(ClearText.bytes(separator + plain));
        separator = "\r\n";
      }
      StringBuilder block = new StringBuilder(Armor.SIGNATURE + "\n");
      for (String line = required(text); !line.equals(Armor.SIGNATURE_END); line = required(text)) {
        if (line.startsWith("-") || block.length() > DetachedSignatures.MAX_BYTES) {
          throw bad("the signature block is damaged");
        }
        block.append(line).append('\n');
      }
      String rest = nextNotBlank(text);
      if (rest.equals(Armor.SIGNED_MESSAGE)) {
        throw DetachedSignatures.several("signed messages");
      }
      if (!rest.isEmpty()) {
        throw bad("there is unsigned text after the signature");
      }
      return new Frame(hashes, Octets.of(ClearText.bytes(block + Armor.SIGNATURE_END)));
    } catch (FormatException e) {
      throw DetachedSignatures.asVerdict(e);
    }
  }

  private static String required(ClearText text) throws IOException {
    String line = text.next();
    if (line == null) {
      throw bad("the signed message is cut");
    }
    return line;
  }

  /** Returns "" at the end of the text. */
  private static String nextNotBlank(ClearText text) throws IOException {
    String line = text.next();
    while (line != null && line.isEmpty()) {
      line = text.next();
    }
    return line == null ? "" : line;
  }
}
