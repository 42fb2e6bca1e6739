package io.countersign.deploy.fuzz;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.changes.software.Tarball;
import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.admin.internal.licences.install.Unpacker;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.internal.licence.Bundle;
import io.countersign.protocol.internal.licence.Latest;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Licences;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.internal.licence.Trust;
import io.countersign.protocol.internal.licence.Version;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.documents.Reviewer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** Fuzzes licences, trust files, bundles and the archives in them. */
final class LicensedPackages {
  private static final int BLOCK = 512;
  private static final int CHECKSUM = 148;
  private static final int MAGIC = 257;
  private static final List<String> FILES =
      List.of("top/bin/countersign", "top/lib/deploy-1.2.jar", "top/" + "long".repeat(30));

  private LicensedPackages() {}

  static Map<String, Entry> parts() throws IOException {
    Instant end = Scene.NOW.plusSeconds(600);
    Licence licence =
        Licence.of(
            "vendor",
            "router",
            new Version("1.2"),
            Octets.of(Scene.DOCUMENT).sha256().hex(),
            Scene.DOCUMENT.length,
            Scene.NOW,
            end,
            "A-1");
    Jws.Unsigned unsigned = licence.unsigned(SampleKey.PUBLIC);
    String signed =
        unsigned.with(Scene.MEMORY.cardSigner("agent-1-1").sign(unsigned.octets())).text();
    Trust trust =
        new Trust(
            List.of(
                new Trust.Issuer(
                    SampleKey.PUBLIC, "vendor", List.of("router"), end.getEpochSecond())),
            List.of("{\"kty\":\"EC\"}"));
    ByteArrayOutputStream bundle = new ByteArrayOutputStream();
    Bundle.write(signed, new ByteArrayInputStream(Scene.DOCUMENT), bundle);
    byte[] tar = tar();
    return Map.of(
        "licence", Part.stored(Licence.class, LicensedPackages::review, licence),
        "latest",
            Part.stored(Latest.class, LicensedPackages::review, Latest.of(licence, Scene.NOW, end)),
        "licence-file",
            Part.file(
                    Form.TEXT,
                    file -> Licences.verify(Licences.read(file), trust, "A-1", Scene.NOW),
                    Scene.utf8(signed))
                .refusing(EvidenceException.class, IOException.class),
        "trust",
            Part.of(
                Form.JSON,
                bytes -> {
                  Trust read = Trust.parse(new String(bytes, StandardCharsets.UTF_8));
                  Part.same(read.issuers(), Trust.parse(read.encode()).issuers());
                },
                Scene.utf8(trust.encode()),
                Scene.utf8(PublicKeyFile.pem("PUBLIC KEY", SampleKey.PUBLIC.getEncoded()))),
        "bundle",
            Part.of(
                Form.OCTETS,
                bytes -> {
                  try (Bundle read = Bundle.open(new ByteArrayInputStream(withChecksums(bytes)))) {
                    read.copyPackage(licence, OutputStream.nullOutputStream());
                  }
                },
                bundle.toByteArray()),
        "tar",
            Part.of(Form.OCTETS, bytes -> unpack(withChecksums(bytes)), tar)
                .refusing(AdminException.class),
        "compressed",
            Part.of(Form.OCTETS, LicensedPackages::unpack, zip(), gzip(tar))
                .refusing(AdminException.class),
        "tarball",
            Part.of(
                    Form.OCTETS,
                    bytes -> Tarball.read(ScratchFile.holding(gzip(withChecksums(bytes)))),
                    tar)
                .refusing(AdminException.class, EvidenceException.class));
  }

  private static void review(Statement statement) {
    Reviewer.review(
            Scene.RING,
            Scene.REQUEST.request(),
            Octets.of(statement.unsigned(SampleKey.PUBLIC).octets()),
            true)
        .lines();
  }

  private static void unpack(byte[] archive) throws IOException {
    Path into = ScratchFile.folder("unpacked");
    ScratchFile.remove(into);
    Unpacker.unpack(
        ScratchFile.holding(archive), into, "package", new Unpacker.Limits(1 << 20, 100));
  }

  /** Corrects the checksum of each block that looks like a tar header. */
  private static byte[] withChecksums(byte[] tar) {
    byte[] fixed = tar.clone();
    for (int at = 0; at + BLOCK <= fixed.length; at += BLOCK) {
      if (fixed[at + MAGIC] == 'u') {
        Arrays.fill(fixed, at + CHECKSUM, at + CHECKSUM + 8, (byte) ' ');
        int sum = IntStream.range(at, at + BLOCK).map(i -> fixed[i] & 0xff).sum();
        System.arraycopy(Scene.utf8("%06o\0".formatted(sum)), 0, fixed, at + CHECKSUM, 7);
      }
    }
    return fixed;
  }

  private static byte[] tar() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream out = new TarArchiveOutputStream(bytes)) {
      out.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      for (String name : FILES) {
        TarArchiveEntry entry = new TarArchiveEntry(name);
        entry.setSize(Scene.DOCUMENT.length);
        entry.setModTime(0);
        out.putArchiveEntry(entry);
        out.write(Scene.DOCUMENT);
        out.closeArchiveEntry();
      }
    }
    return bytes.toByteArray();
  }

  private static byte[] zip() throws IOException {
    return Scene.zip(Map.of(FILES.get(0), Scene.DOCUMENT, "top/", new byte[0]));
  }

  private static byte[] gzip(byte[] content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(content);
    }
    return bytes.toByteArray();
  }
}
