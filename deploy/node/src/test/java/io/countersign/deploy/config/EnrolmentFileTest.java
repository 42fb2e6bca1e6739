package io.countersign.deploy.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnrolmentFileTest {
  private final TestPeople people = new TestPeople(TestRing.shared(2, 3));
  private final EnrolmentFile ada = enrol("ada");

  @TempDir Path folder;

  @Test
  void readsARequestAsMailAndEditorsSaveIt() throws IOException {
    String text = ada.text();
    for (String saved :
        List.of(
            "\uFEFF" + text.replace("\n", "\r\n"),
            "Hello,\n" + text + "you wrote:\n" + text.replaceAll(".{1,20}", "> $0\n") + "Ada",
            ada.jws() + "\n")) {
      assertThat(read(saved)).isEqualTo(ada);
    }
  }

  @Test
  void refusesAnythingElse() {
    String alan = enrol("alan").jws();
    String forged =
        ada.jws().substring(0, ada.jws().lastIndexOf('.')) + alan.substring(alan.lastIndexOf('.'));
    assertThatThrownBy(() -> read(forged))
        .isInstanceOf(EvidenceException.class)
        .hasMessageStartingWith("enrolment:signature");
    assertThatThrownBy(() -> read(ada.text() + enrol("alan").text()))
        .hasMessageContaining("holds 2");
    assertThatThrownBy(() -> read(ada.text().substring(0, 300))).hasMessageContaining("cut short");
    assertThatThrownBy(() -> read("{\"type\": \"countersign-card\"}"))
        .hasMessageContaining("looks like a card");
    assertThatThrownBy(() -> read(" ".repeat(300_000))).hasMessageContaining("too long");
  }

  private EnrolmentFile enrol(String name) {
    String jws = people.enrol(name);
    return new EnrolmentFile(jws, Enrolment.verified(jws));
  }

  private EnrolmentFile read(String text) throws IOException {
    return EnrolmentFile.read(Files.writeString(folder.resolve("ada.enrol"), text));
  }
}
