package io.countersign.deploy.judge;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * One entry of a slice, as an audit log records it.
 *
 * @param id that of the request which the entry is alone
 * @param fileSha256 empty if the request names no file
 */
record SliceLine(String id, String purpose, String digest, String fileSha256, String name) {
  private static final int WORDS = 5;

  /** Returns the lines of a {@code vote} or {@code mandate-used}; none unless it is for a slice. */
  static List<SliceLine> allIn(LogLine line) {
    return line.body().has("entries")
        ? line.body().texts("entries").stream().map(SliceLine::parse).toList()
        : List.of();
  }

  private static SliceLine parse(String text) {
    String[] words = text.split(" ", -1);
    if (words.length != WORDS) {
      throw new IllegalArgumentException("not an entry of a slice: " + text);
    }
    return new SliceLine(
        words[0],
        words[1],
        words[2],
        words[3],
        URLDecoder.decode(words[4], StandardCharsets.UTF_8));
  }

  /** Returns true if it says what an entry of a batch's list says. */
  boolean describes(JsonFields listed) {
    return purpose.equals(listed.text("purpose"))
        && digest.equals(listed.text("digest"))
        && name.equals(listed.text("name"))
        && fileSha256.equals(listed.has("subject") ? listed.object("subject").text("sha256") : "");
  }
}
