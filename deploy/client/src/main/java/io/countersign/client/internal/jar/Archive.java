package io.countersign.client.internal.jar;

import io.countersign.client.FormatException;
import io.countersign.protocol.evidence.Name;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;

/**
 * An open JAR whose directory is unambiguous and within limits. No entry is read past its stated
 * size, so the limits hold for what is inflated too.
 */
final class Archive implements AutoCloseable {
  static final int MOST_ENTRIES = 100_000;

  /** Java does not read a longer manifest or signature file. */
  static final int MAX_METADATA = 16_000_000;

  private static final long MAX_TOTAL = 16L << 30;
  private static final int MAX_RATIO = 100;

  /** Any archive may inflate to this size, whatever the ratio. */
  private static final long ALWAYS_ALLOWED = 64L << 20;

  private static final byte[] MAGIC = {'P', 'K', 3, 4};
  private static final Pattern SIGNATURE_PART =
      Pattern.compile("(?i)META-INF/([^/]*\\.(SF|RSA|DSA|EC)|SIG-[^/.]*(\\.[a-z0-9]{1,3})?)");

  private final Path path;
  private final JarFile jar;
  private final List<JarEntry> entries;
  private final byte[] buffer = new byte[64 * 1024];

  private Archive(Path path, JarFile jar) throws IOException {
    this.path = path;
    this.jar = jar;
    if (jar.size() > MOST_ENTRIES) {
      throw refused("has more than " + MOST_ENTRIES + " entries");
    }
    entries = jar.stream().toList();
    long allowed = Math.min(MAX_TOTAL, Math.max(ALWAYS_ALLOWED, MAX_RATIO * Files.size(path)));
    Set<String> names = new HashSet<>();
    for (JarEntry entry : entries) {
      String name = entry.getName();
      if (name.isEmpty() || name.chars().anyMatch(Character::isISOControl)) {
        throw refused("has an entry whose name is empty or holds a control character");
      }
      if (!names.add(isManifest(entry) ? JarFile.MANIFEST_NAME : name)) {
        throw refused("has two entries named " + Name.printable(name));
      }
      if (entry.getSize() < 0 || entry.getSize() > allowed) {
        throw refused(
            "looks like a zip bomb: it inflates to more than 100 times its size, or 16 GiB");
      }
      allowed -= entry.getSize();
    }
  }

  /**
   * @param verify true to check signatures while entries are read
   * @throws FormatException if it is damaged, ambiguous or too large
   */
  static Archive open(Path path, boolean verify) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      if (!isZip(in.readNBytes(MAGIC.length))) {
        throw refused(path, "is not a JAR, or begins with a launch script");
      }
    }
    JarFile jar = null;
    try {
      jar = new JarFile(path.toFile(), verify);
      Archive archive = new Archive(path, jar);
      jar = null;
      return archive;
    } catch (ZipException | EOFException | IllegalArgumentException e) {
      throw refused(path, "is damaged (" + Name.printable(String.valueOf(e.getMessage())) + ")");
    } finally {
      if (jar != null) {
        jar.close();
      }
    }
  }

  static boolean isZip(byte[] head) {
    return Arrays.equals(Arrays.copyOf(head, MAGIC.length), MAGIC);
  }

  static boolean isManifest(ZipEntry entry) {
    return entry.getName().toUpperCase(Locale.ROOT).equals(JarFile.MANIFEST_NAME);
  }

  static boolean isSignaturePart(ZipEntry entry) {
    return SIGNATURE_PART.matcher(entry.getName()).matches();
  }

  List<JarEntry> entries() {
    return entries;
  }

  /** Returns the entries that a signature must cover. An empty directory needs none. */
  List<JarEntry> content() {
    return entries.stream()
        .filter(entry -> !(entry.isDirectory() && entry.getSize() == 0))
        .filter(entry -> !isManifest(entry) && !isSignaturePart(entry))
        .toList();
  }

  Optional<JarEntry> find(String name) {
    return entries.stream().filter(entry -> entry.getName().equalsIgnoreCase(name)).findFirst();
  }

  /** Reads a manifest or a part of a signature. */
  byte[] bytes(JarEntry entry) throws IOException {
    if (entry.getSize() > MAX_METADATA) {
      throw refused("has a manifest or signature that is too large for Java to read");
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    copy(entry, out);
    return out.toByteArray();
  }

  /** Returns an entry's digest in Base64, as a manifest holds it. */
  String digest(JarEntry entry, MessageDigest hash) throws IOException {
    copy(entry, new DigestOutputStream(OutputStream.nullOutputStream(), hash));
    return Base64.getEncoder().encodeToString(hash.digest());
  }

  /** Streams an entry, and checks its size and checksum. */
  void copy(JarEntry entry, OutputStream out) throws IOException {
    CRC32 crc = new CRC32();
    long size = 0;
    try (InputStream in = stream(entry)) {
      for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
        size += n;
        if (size > entry.getSize()) {
          throw new ZipException("longer than its stated size");
        }
        crc.update(buffer, 0, n);
        out.write(buffer, 0, n);
      }
      if (size != entry.getSize() || crc.getValue() != entry.getCrc()) {
        throw new ZipException("wrong size or checksum");
      }
    } catch (ZipException | EOFException e) {
      throw refused(
          "is damaged at %s (%s)".formatted(Name.printable(entry.getName()), e.getMessage()));
    }
  }

  private InputStream stream(JarEntry entry) throws ZipException {
    try {
      return jar.getInputStream(entry);
    } catch (IOException e) { // When it verifies, Java first parses the manifest here.
      throw new ZipException(Name.printable(String.valueOf(e.getMessage())));
    }
  }

  FormatException refused(String why) {
    return refused(path, why);
  }

  private static FormatException refused(Path path, String why) {
    return new FormatException(path + " " + why + ": build or fetch it again");
  }

  @Override
  public void close() throws IOException {
    jar.close();
  }
}
