package io.countersign.admin.internal.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.openpgp.OpenPgpFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;

/**
 * The repodata that createrepo_c wrote for one package, which a test may change. The hashes stay
 * right.
 */
final class SampleRepodata implements IndexFiles {
  static final String REPOMD = "repodata/repomd.xml";

  private final Map<String, byte[]> byType = new LinkedHashMap<>();

  SampleRepodata() {
    for (String type : new String[] {"primary", "filelists", "other"}) {
      byType.put(type, resource(type + ".xml"));
    }
  }

  static byte[] resource(String name) {
    try (InputStream in = SampleRepodata.class.getResourceAsStream("dnf/" + name)) {
      return Objects.requireNonNull(in, name).readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String sha256(byte[] bytes) {
    return DocumentDigests.hash("SHA-256", bytes).hex();
  }

  /** Replaces the first match, of which there must be one. */
  static String replaced(String text, String regex, String replacement) {
    String changed = text.replaceFirst(regex, replacement);
    if (changed.equals(text)) {
      throw new AssertionError("nothing matches " + regex);
    }
    return changed;
  }

  SampleRepodata with(String type, byte[] content) {
    byType.put(type, content);
    return this;
  }

  SampleRepodata with(String type, String content) {
    return with(type, content.getBytes(UTF_8));
  }

  SampleRepodata replacing(String type, String regex, String replacement) {
    return with(type, replaced(text(type), regex, replacement));
  }

  String text(String type) {
    return new String(Objects.requireNonNull(byType.get(type)), UTF_8);
  }

  String repomd() {
    StringBuilder text =
        new StringBuilder(
            """
            <?xml version="1.0" encoding="UTF-8"?>
            <repomd xmlns="http://linux.duke.edu/metadata/repo">
              <revision>1700000000</revision>
            """);
    byType.forEach((type, plain) -> {
      byte[] packed = gzip(plain);
      text.append(
          """
            <data type="%s">
              <checksum type="sha256">%s</checksum>
              <open-checksum type="sha256">%s</open-checksum>
              <location href="repodata/%s.gz"/>
              <timestamp>1700000000</timestamp>
              <size>%d</size>
              <open-size>%d</open-size>
            </data>
          """
              .formatted(type, sha256(packed), sha256(plain), type, packed.length, plain.length));
    });
    return text + "</repomd>\n";
  }

  /** Returns the files that {@code repomd.xml} names, by path. */
  Map<String, byte[]> files() {
    Map<String, byte[]> files = new LinkedHashMap<>();
    byType.forEach((type, plain) -> files.put("repodata/" + type + ".gz", gzip(plain)));
    return files;
  }

  @Override
  public Optional<InputStream> open(String path) {
    return Optional.ofNullable(byType.get(path.replaceAll("^repodata/|\\.gz$", "")))
        .map(plain -> new ByteArrayInputStream(gzip(plain)));
  }

  /** Writes {@code repodata}, with a signature by the key that the result has. */
  PublishedRepository publish(Path directory) throws IOException {
    AptRepository server = new AptRepository(directory);
    for (var file : files().entrySet()) {
      server.write(file.getKey(), file.getValue());
    }
    String repomd = repomd();
    server.write(REPOMD, repomd.getBytes(UTF_8));
    server.write(REPOMD + ".asc", AptRepository.bytes(server.signed(new OpenPgpFormat(), repomd)));
    return server.published();
  }

  Index read() throws IOException {
    return new RepomdFormat().read(REPOMD, repomd().getBytes(UTF_8), this);
  }

  private static byte[] gzip(byte[] plain) {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(plain);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return packed.toByteArray();
  }
}
