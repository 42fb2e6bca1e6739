package io.countersign.client.internal.rpm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class RpmContentsTest {
  private static final int OLD_FILE_NAMES = 1027;

  /** The magic number, one entry and no values; then the entry that marks the region. */
  private static final String EMPTY_HEADER =
      "8eade80100000000" + "0000000100000000" + "0000003f000000070000000000000010";

  @Test
  void readsFilesThatAreListedByWholePaths() {
    TagTable tags = new TagTable(HexFormat.of().parseHex(EMPTY_HEADER), RpmHeader.REGION);
    ByteBuffer paths = ByteBuffer.wrap("/etc/widget\0/usr/bin/widget\0".getBytes(UTF_8));
    tags.put(OLD_FILE_NAMES, new TagTable.Value(TagTable.STRINGS, 2, paths));

    assertThat(RpmContents.parse(tags.encode()).files())
        .containsExactly("/etc/widget", "/usr/bin/widget");
  }
}
