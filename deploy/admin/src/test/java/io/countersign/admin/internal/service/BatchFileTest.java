package io.countersign.admin.internal.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchFileTest {
  private static BatchFile read(String text) throws IOException {
    return BatchFile.read(new ByteArrayInputStream(text.replace('`', '"').getBytes(UTF_8)));
  }

  @Test
  void theResultKeepsTheContexts() throws IOException {
    byte[] result =
        read("[{`data`:``,`context`:`cm93`},{`data`:``}]").with(List.of(new byte[1], new byte[3]));
    assertThat(new String(result, UTF_8).replace('"', '`'))
        .isEqualTo("[{`data`:`AA==`,`context`:`cm93`},{`data`:`AAAA`}]");
  }

  @Test
  void aMistakeIsRefusedWithoutQuotingTheData() {
    for (String bad :
        List.of(
            "",
            "secret",
            "[] []",
            "[[1]]",
            "[{`data`:`secret!`}]",
            "[{`data`:``,`contxt`:`cm93`}]")) {
      assertThatThrownBy(() -> read(bad))
          .hasMessageContaining("malformed")
          .hasMessageNotContaining("secret");
    }
  }
}
