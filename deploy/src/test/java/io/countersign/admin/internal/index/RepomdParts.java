package io.countersign.admin.internal.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.client.FormatException;
import io.countersign.client.internal.rpm.RpmPackage;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.ScratchFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Fuzzes dnf's repodata, behind its checksums, and the header that it is compared with. */
public final class RepomdParts {
  private static final byte[] RPM = SampleRepodata.resource("widget.rpm");

  private RepomdParts() {}

  public static Map<String, Part> parts() {
    Map<String, Part> parts = new HashMap<>();
    for (String type : List.of("primary", "filelists", "other")) {
      parts.put(
          type,
          Part.of(
                  Form.LINES,
                  list -> compare(new SampleRepodata().with(type, list).read()),
                  SampleRepodata.resource(type + ".xml"))
              .refusing(IndexException.class));
    }
    SampleRepodata sample = new SampleRepodata().with("group", "<comps/>");
    parts.put(
        "repomd",
        Part.of(Form.LINES, repomd -> read(repomd, sample), sample.repomd().getBytes(UTF_8))
            .refusing(IndexException.class));
    parts.put(
        "header",
        Part.file(Form.OCTETS, RepomdParts::header, withoutDigests())
            .refusing(FormatException.class));
    parts.put(
        "version",
        Part.text(
            version ->
                Part.same(
                    Integer.signum(RpmVersions.compare(version, "1:1.0-1")),
                    -Integer.signum(RpmVersions.compare("1:1.0-1", version))),
            "1:1.0~rc1^git2-3.el9"));
    return parts;
  }

  private static void read(byte[] repomd, IndexFiles files) throws IOException {
    RepomdFormat format = new RepomdFormat();
    Part.accepted(format.recognises("any", repomd));
    compare(format.read(SampleRepodata.REPOMD, repomd, files));
  }

  private static void compare(Index index) throws IOException {
    for (IndexedFile file : index.files()) {
      index.requireAgrees(file, ScratchFile.holding(RPM));
    }
  }

  private static void header(Path file) throws IOException {
    new CreaterepoRules(RpmPackage.readHeaders(file).contents())
        .objection(List.of(), List.of())
        .ifPresent(objection -> Part.accepted(!objection.isEmpty()));
  }

  /** Renumbers the tags of the header's digests, which would refuse every changed header. */
  private static byte[] withoutDigests() {
    return new String(RPM, ISO_8859_1)
        .replace("\0\0\1\15\0\0\0\6", "\0\0\1\16\0\0\0\6")
        .replace("\0\0\1\21\0\0\0\6", "\0\0\1\22\0\0\0\6")
        .getBytes(ISO_8859_1);
  }
}
