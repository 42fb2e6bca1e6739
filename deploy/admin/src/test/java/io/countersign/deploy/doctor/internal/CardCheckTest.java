package io.countersign.deploy.doctor.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.session.Proposer;
import io.countersign.agent.CardException;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.testing.TestRing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CardCheckTest {
  @Test
  void aWrongModeIsCorrectedBeforeACardIsGivenUp(@TempDir Path home) throws Exception {
    Path card = Files.writeString(home.resolve("ada.card"), "{");
    Files.setPosixFilePermissions(card, PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(finding(card).cure()).extracting(Step::shell).containsExactly("chmod 600 " + card);

    Files.setPosixFilePermissions(card, PosixFilePermissions.fromString("rw-------"));
    assertThat(finding(card).knownCause()).contains(FindingCause.CARD_LOST);
  }

  @Test
  void anEnrolmentOrADirectoryIsNoLostCard(@TempDir Path home) throws Exception {
    Path enrolment = Files.writeString(home.resolve("ada.enrol"), Enrolment.LABEL);
    assertThatThrownBy(() -> finding(enrolment)).isInstanceOf(CardException.class);
    assertThatThrownBy(() -> finding(home)).isInstanceOf(CardException.class);
  }

  private static Finding finding(Path card) throws InterruptedException {
    Proposer holder =
        new Proposer(
            ConnectionFile.of(TestRing.shared(2, 3).ring(), List.of()),
            card.resolveSibling("home"),
            () -> {
              throw new AssertionError("no PIN is needed");
            });
    return new CardCheck(holder, card.toString(), "").examine().findings().get(0);
  }
}
