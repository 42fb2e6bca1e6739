package io.countersign.client.internal.jar;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.cms.SignedDataReader;
import io.countersign.client.internal.cms.SignedDataWriter;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.format.WithEvidence;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A signed copy of a JAR. The ring signs the signature file ({@code META-INF/KEY.SF}) itself, which
 * holds no time, so the same JAR always gives the same request.
 */
public final class JarFormat implements SignatureFormat, WithEvidence {
  private static final String ADD = "add-signature";
  private static final int NAME_LENGTH = 8;

  /** The date that build tools give the entries of a reproducible archive. */
  private static final LocalDateTime FIXED_TIME = LocalDateTime.of(1980, 2, 1, 0, 0);

  private static final Pattern SIGNATURE_FILE =
      Pattern.compile(
          Pattern.quote(JarManifest.SIGNATURE_FILE_START)
              + "(SHA-(?:256|384|512))-Digest-Manifest: ");

  @Override
  public String name() {
    return "jar";
  }

  @Override
  public String output(String input) {
    return input.replaceFirst("(\\.[A-Za-z]+)?$", "-signed$1");
  }

  @Override
  public Set<String> parameters() {
    return Set.of(FormatOptions.CERTIFICATE, FormatOptions.TIMESTAMP_URL, ADD);
  }

  @Override
  public Prepared prepare(Path input, FormatOptions options) throws IOException {
    options.refusePss("a JAR that every Java version accepts");
    SignedDataWriter.check("a signed JAR", options);
    try (Archive archive = Archive.open(input, false)) {
      boolean signed = archive.entries().stream().anyMatch(Archive::isSignaturePart);
      if (signed && options.parameter(ADD).isEmpty()) {
        throw new FormatException(
            input + " is already signed: give the unsigned JAR, or add --add-signature");
      }
      if (archive.content().isEmpty()) {
        throw archive.refused("holds no file to sign");
      }
      JarManifest manifest = new JarManifest(archive, options.algorithm().hashAlgorithm());
      if (signed && manifest.altersSections()) {
        throw new FormatException(
            "another hash function would break the signature that %s has: give the same --hash"
                .formatted(input));
      }
      for (JarEntry entry : archive.entries()) {
        if (entry.isDirectory() || Archive.isSignaturePart(entry)) {
          archive.copy(entry, OutputStream.nullOutputStream()); // Finds damage before approval.
        }
      }
      return new Prepared(toBeSigned(input, options.algorithm(), manifest));
    }
  }

  private static ToBeSigned toBeSigned(
      Path input, SignatureAlgorithm algorithm, JarManifest manifest) throws IOException {
    return ToBeSigned.read(
        String.valueOf(input.getFileName()),
        algorithm,
        new ByteArrayInputStream(manifest.signatureFile()));
  }

  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, OutputStream out)
      throws IOException {
    try (Archive archive = Archive.open(input, false);
        ZipOutputStream zip = new ZipOutputStream(out)) {
      JarManifest manifest = new JarManifest(archive, options.algorithm().hashAlgorithm());
      if (!toBeSigned(input, options.algorithm(), manifest)
          .digest()
          .equals(prepared.toBeSigned().digest())) {
        throw new FormatException(
            FormatException.Kind.CHANGED,
            input + " changed since the request was made: restore it");
      }
      String base = freeName(archive, options.key().name());
      add(zip, JarFile.MANIFEST_NAME, manifest.manifest());
      add(zip, base + ".SF", manifest.signatureFile());
      add(zip, base + ".RSA", SignedDataWriter.write(options, null, signature));
      // A reader of a stream finds signatures only directly after the manifest.
      List<JarEntry> rest = new ArrayList<>(archive.entries());
      rest.removeIf(Archive::isManifest);
      rest.sort(Comparator.comparing(entry -> !Archive.isSignaturePart(entry)));
      for (JarEntry entry : rest) {
        ZipEntry copy = new ZipEntry(entry);
        copy.setCompressedSize(-1);
        zip.putNextEntry(copy);
        archive.copy(entry, zip);
      }
    }
  }

  private static String freeName(Archive archive, String key) {
    String name = key.toUpperCase(Locale.ROOT);
    for (int n = 1; ; n++) {
      String number = n == 1 ? "" : String.valueOf(n);
      int length = Math.min(name.length(), NAME_LENGTH - number.length());
      String base = "META-INF/" + name.substring(0, length) + number;
      if (archive.find(base + ".SF").isEmpty() && archive.find(base + ".RSA").isEmpty()) {
        return base;
      }
    }
  }

  private static void add(ZipOutputStream zip, String name, byte[] bytes) throws IOException {
    ZipEntry entry = new ZipEntry(name);
    entry.setTimeLocal(FIXED_TIME);
    zip.putNextEntry(entry);
    zip.write(bytes);
  }

  @Override
  public boolean recognises(byte[] head) {
    return Archive.isZip(head);
  }

  @Override
  public String verify(
      Optional<Path> document, Path signature, RSAPublicKey key, Map<String, String> parameters)
      throws IOException {
    return "good JAR signature (entries: " + JarVerifier.verify(signature, document, key) + ")";
  }

  @Override
  public List<SignedBytes> signedBytes(Path signature) throws IOException {
    List<SignedBytes> all = new ArrayList<>();
    try (Archive archive = Archive.open(signature, false)) {
      for (JarEntry block : archive.entries()) {
        if (Archive.isSignaturePart(block) && block.getName().endsWith(".RSA")) {
          Optional<JarEntry> file = archive.find(block.getName().replaceFirst("RSA$", "SF"));
          if (file.isPresent()) {
            Octets content = Octets.of(archive.bytes(file.get()));
            all.addAll(SignedDataReader.signedBytes(archive.bytes(block), content));
          }
        }
      }
    }
    return all;
  }

  @Override
  public boolean covers(SignedBytes one, Optional<Path> document, Path signature)
      throws IOException {
    return isFor(one.input().toByteArray(), signature);
  }

  @Override
  public Optional<List<String>> describe(byte[] signingInput) {
    return hash(signingInput).map(hash -> List.of("the signature file of a JAR"));
  }

  private static Optional<String> hash(byte[] signingInput) {
    Matcher start = SIGNATURE_FILE.matcher(new String(signingInput, StandardCharsets.ISO_8859_1));
    return start.lookingAt() ? Optional.of(start.group(1)) : Optional.empty();
  }

  @Override
  public boolean isFor(byte[] signingInput, Path document) throws IOException {
    Optional<String> hash = hash(signingInput);
    return hash.isPresent()
        && signatureFile(document, hash.get())
            .filter(own -> Arrays.equals(own, signingInput))
            .isPresent();
  }

  @Override
  public boolean isFor(SigningRequest request, Path document) throws IOException {
    String hash = request.algorithm().hashAlgorithm();
    return signatureFile(document, hash)
        .filter(own -> request.matches(own.length, DocumentDigests.hash(hash, own)))
        .isPresent();
  }

  private static Optional<byte[]> signatureFile(Path jar, String hash) throws IOException {
    try (Archive archive = Archive.open(jar, false)) {
      return Optional.of(new JarManifest(archive, hash).signatureFile());
    } catch (FormatException notAJar) {
      return Optional.empty();
    }
  }
}
