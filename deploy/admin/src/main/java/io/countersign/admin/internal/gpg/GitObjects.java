package io.countersign.admin.internal.gpg;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names what git sends through a pipe, so that approvers do not see "standard-input". */
final class GitObjects {
  private static final int HEAD_BYTES = 4096;
  private static final Pattern TAG =
      Pattern.compile("object (\\p{XDigit}{40,64})\ntype \\w+\ntag (.{1,40})(.?)");
  private static final Pattern COMMIT =
      Pattern.compile("tree \\p{XDigit}{40,64}\n(?s:.*?)\n\n(.{0,80})(.?)");

  private GitObjects() {}

  /**
   * Returns a title for a git tag or commit; empty for other data. The title is printable ASCII
   * without slashes, and so a valid file name in every locale.
   */
  static Optional<String> name(Path data) throws IOException {
    try (InputStream in = Files.newInputStream(data)) {
      return title(new String(in.readNBytes(HEAD_BYTES), StandardCharsets.UTF_8))
          .map(title -> title.strip().replaceAll("[^ -~]|/", "_"));
    }
  }

  /** Returns a group, with dots if the next one shows that its line goes on. */
  private static String marked(Matcher found, int group) {
    return found.group(group) + (found.group(group + 1).isEmpty() ? "" : "...");
  }

  private static Optional<String> title(String head) {
    Matcher tag = TAG.matcher(head);
    if (tag.lookingAt()) {
      return Optional.of("git tag " + marked(tag, 2) + " of " + tag.group(1));
    }
    Matcher commit = COMMIT.matcher(head);
    return commit.lookingAt() ? Optional.of("git commit " + marked(commit, 1)) : Optional.empty();
  }
}
