package io.countersign.admin.internal.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.airlift.compress.v3.zstd.ZstdJavaOutputStream;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.format.FormatTrial;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.openpgp.ClearSignedFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.ar.ArArchiveEntry;
import org.apache.commons.compress.archivers.ar.ArArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorOutputStream;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZOutputStream;

/** Writes an apt repository into a directory. In its strings, one character stands for one byte. */
final class AptRepository {
  static final Instant NOW = Instant.parse("2026-10-05T12:00:00Z");
  static final Clock CLOCK = Clock.fixed(NOW, ZoneOffset.UTC);
  static final String SUITE = "dists/stable/";
  static final String RELEASE = SUITE + "Release";
  static final String PACKAGES = "main/binary-amd64/Packages";
  static final String HEAD = "Origin: Example\nSuite: stable\n";

  final Path root;
  private final Map<String, Map<AptHash, String>> listed = new TreeMap<>();

  AptRepository(Path root) throws IOException {
    this.root = Files.createDirectories(root);
  }

  static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  static String hash(String function, byte[] content) {
    return DocumentDigests.hash(function, content).hex();
  }

  static String dated(String field, Instant time) {
    return field
        + ": "
        + DateTimeFormatter.RFC_1123_DATE_TIME.format(time.atOffset(ZoneOffset.UTC))
        + "\n";
  }

  static String control(String name, String version) {
    return "Package: %s\nVersion: %s\nArchitecture: amd64\nDepends: libc6 (>= 2.36)\nDescription: a tool\n"
        .formatted(name, version);
  }

  /** Compresses by the suffix of a name. */
  static byte[] packed(String name, byte[] content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out =
        switch (Unpacker.suffix(name)) {
          case ".gz" -> new GZIPOutputStream(bytes);
          case ".xz" -> new XZOutputStream(bytes, new LZMA2Options(1));
          case ".bz2" -> new BZip2CompressorOutputStream(bytes);
          case ".zst" -> new ZstdJavaOutputStream(bytes);
          default -> bytes;
        }) {
      out.write(content);
    }
    return bytes.toByteArray();
  }

  /** Returns a package whose control archive has the compression of a suffix. */
  static byte[] deb(String control, String suffix) throws IOException {
    ByteArrayOutputStream tar = new ByteArrayOutputStream();
    try (TarArchiveOutputStream out = new TarArchiveOutputStream(tar)) {
      TarArchiveEntry entry = new TarArchiveEntry("./control");
      entry.setSize(control.length());
      entry.setModTime(0);
      out.putArchiveEntry(entry);
      out.write(bytes(control));
      out.closeArchiveEntry();
    }
    ByteArrayOutputStream deb = new ByteArrayOutputStream();
    try (ArArchiveOutputStream out = new ArArchiveOutputStream(deb)) {
      member(out, "debian-binary", bytes("2.0\n"));
      member(out, "control.tar" + suffix, packed(suffix, tar.toByteArray()));
      member(out, "data.tar", new byte[1024]);
    }
    return deb.toByteArray();
  }

  private static void member(ArArchiveOutputStream out, String name, byte[] content)
      throws IOException {
    out.putArchiveEntry(new ArArchiveEntry(name, content.length, 0, 0, 0100644, 0));
    out.write(content);
    out.closeArchiveEntry();
  }

  static String entry(String control, String path, byte[] deb) {
    return "%sFilename: %s\nSize: %d\nMD5sum: %s\nSHA256: %s\n\n"
        .formatted(control, path, deb.length, hash("MD5", deb), hash("SHA-256", deb));
  }

  Path write(String path, byte[] content) throws IOException {
    Path file = root.resolve(path);
    Files.createDirectories(file.getParent());
    return Files.write(file, content);
  }

  /** Puts a package into the pool, and returns its entry. */
  String add(String name, String version) throws IOException {
    return add(
        "pool/%s_%s.deb".formatted(name, version.replace(':', '_')), control(name, version), ".gz");
  }

  String add(String path, String control, String suffix) throws IOException {
    byte[] deb = deb(control, suffix);
    write(path, deb);
    return entry(control, path, deb);
  }

  /** Writes a file of the suite in the forms of these suffixes, and lists them. */
  AptRepository list(String name, String text, String... suffixes) throws IOException {
    for (String suffix : suffixes) {
      byte[] content = packed(suffix, bytes(text));
      write(SUITE + name + suffix, content);
      Map<AptHash, String> lines = new TreeMap<>();
      for (AptHash function : AptHash.ALL) {
        lines.put(
            function,
            " %s %d %s\n"
                .formatted(hash(function.javaName, content), content.length, name + suffix));
      }
      listed.put(name + suffix, lines);
    }
    return this;
  }

  AptRepository packages(String... entries) throws IOException {
    return list(PACKAGES, String.join("", entries), "", ".gz");
  }

  /** Returns a {@code Release} with these fields, and the files that were listed. */
  String release(String fields) {
    StringBuilder text = new StringBuilder(fields);
    for (AptHash function : AptHash.ALL) {
      text.append(function.directory).append(":\n");
      listed.values().forEach(lines -> text.append(lines.get(function)));
    }
    return text.toString();
  }

  String release() {
    return release(HEAD + dated("Date", NOW));
  }

  /** Signs a text with {@link FormatTrial#KEY}. */
  String signed(SignatureFormat format, String text) throws IOException {
    return new FormatTrial(format, root).sign(text, FormatTrial.DEFAULT);
  }

  PublishedRepository publish(String release) throws IOException {
    write(SUITE + "InRelease", bytes(signed(new ClearSignedFormat(), release)));
    return published();
  }

  PublishedRepository published() {
    return new PublishedRepository(new DirectoryFiles(root), List.of(FormatTrial.KEY));
  }

  OwnIndexes check(Optional<PublishedRepository> published) {
    return new OwnIndexes(root, CLOCK, published, OwnIndexes.NONE);
  }

  IndexResult follow(String release) throws IOException {
    return check(Optional.empty()).follow(RELEASE, bytes(release), bytes(release));
  }

  IndexResult follow() throws IOException {
    return follow(release());
  }

  IndexResult follow(PublishedRepository published) throws IOException {
    return check(Optional.of(published)).follow(RELEASE, bytes(release()), bytes(release()));
  }
}
