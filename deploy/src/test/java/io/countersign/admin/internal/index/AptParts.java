package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.AptRepository.PACKAGES;
import static io.countersign.admin.internal.index.AptRepository.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.ScratchFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;

/** Fuzzes the files of an apt repository, and the decoders that every index uses. */
public final class AptParts {
  private static final String CONTROL = AptRepository.control("widget", "1:1.0~rc1-1");

  private AptParts() {}

  public static Map<String, Entry> parts() throws IOException {
    AptRepository binary = new AptRepository(ScratchFile.folder("apt-binary"));
    String entry = binary.add("pool/widget.deb", CONTROL, ".gz");
    AptRepository fixed = new AptRepository(ScratchFile.folder("apt-release"));
    String release = fixed.packages(fixed.add("widget", "1")).release();
    AptRepository source = new AptRepository(ScratchFile.folder("apt-source"));
    String dsc = "Source: widget\nVersion: 1\nBuild-Depends: make\n";
    source.write("pool/widget.dsc", bytes(dsc));
    String sourceEntry =
        "%sDirectory: pool\nChecksums-Sha256:\n %s %d widget.dsc\n"
            .formatted(
                dsc.replace("Source", "Package"),
                AptRepository.hash("SHA-256", bytes(dsc)),
                dsc.length());

    Map<String, Part> parts = new HashMap<>();
    parts.put("release", Part.of(Form.LINES, input -> fixed.follow(text(input)), bytes(release)));
    parts.put(
        "packages",
        Part.of(
            Form.LINES, input -> binary.list(PACKAGES, text(input), "").follow(), bytes(entry)));
    parts.put(
        "sources",
        Part.of(
            Form.LINES,
            input -> source.list("main/source/Sources", text(input), "").follow(),
            bytes(sourceEntry)));
    parts.put(
        "deb",
        Part.file(
            Form.OCTETS,
            file -> DebianPackages.control("widget.deb", file),
            AptRepository.deb(CONTROL, ""),
            AptRepository.deb(CONTROL, ".gz")));
    parts.put(
        "dsc",
        Part.file(Form.LINES, file -> DebianPackages.source("widget.dsc", file), bytes(dsc)));
    parts.put("version", Part.text(AptParts::order, "1:1.0~rc1-1"));
    for (String suffix : Unpacker.SUFFIXES) {
      parts.put(
          suffix.substring(1),
          Part.of(
              Form.OCTETS,
              input -> unpack(suffix, input),
              AptRepository.packed(suffix, bytes(release))));
    }
    parts.replaceAll((_, part) -> part.refusing(IndexException.class));
    return Map.copyOf(parts);
  }

  private static String text(byte[] input) {
    return new String(input, ISO_8859_1);
  }

  private static void order(String version) {
    Part.same(
        Integer.signum(DebianVersions.compare(version, "1:1.0-1")),
        -Integer.signum(DebianVersions.compare("1:1.0-1", version)));
  }

  private static void unpack(String name, byte[] input) throws IOException {
    try (InputStream in = Unpacker.open(name, new ByteArrayInputStream(input), 1 << 22)) {
      in.transferTo(OutputStream.nullOutputStream());
    }
  }
}
