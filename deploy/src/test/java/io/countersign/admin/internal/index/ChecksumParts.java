package io.countersign.admin.internal.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import java.util.Optional;

/** Fuzzes lists of checksums. */
public final class ChecksumParts {
  private static final String HASH = "ab".repeat(32);

  private ChecksumParts() {}

  public static Entry list() {
    return Part.of(
            Form.LINES,
            ChecksumParts::read,
            "# files\n%s  ./a\r\n\\%<s *b\n%<s%<s  c\n".formatted(HASH).getBytes(UTF_8),
            "SHA256 (a) = %s\nBLAKE2b (b) = %<s%<s\n".formatted(HASH).getBytes(UTF_8),
            HASH.getBytes(UTF_8))
        .refusing(IndexException.class);
  }

  private static void read(byte[] list) {
    ChecksumFormat format = new ChecksumFormat();
    Part.accepted(format.recognises("any", list) || format.recognises("a.sha256", list));
    for (IndexedFile file : format.read("a.sha256", list, _ -> Optional.empty()).files()) {
      Part.same(file.path(), IndexPaths.normal(file.path()));
    }
  }
}
