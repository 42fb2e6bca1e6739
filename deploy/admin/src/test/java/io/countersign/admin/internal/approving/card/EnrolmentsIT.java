package io.countersign.admin.internal.approving.card;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.agent.internal.CardLocation;
import io.countersign.agent.internal.PublicCard;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.protocol.testing.TestRing;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new card, before any ring lists it. */
class EnrolmentsIT {
  @TempDir private static Path folder;
  private static CardLocation location;
  private static EnrolmentFile first;

  @BeforeAll
  static void create() {
    location = Cards.locate(folder.resolve("ada.card").toString());
    first = Enrolments.ofNewCard(location, "ada", pin());
  }

  @Test
  void aSecondRequestAndTheCardShowTheSameWords() {
    PublicCard shown = location.publicData().orElseThrow();
    EnrolmentFile second = Enrolments.ofCard(location, shown, "", pin(), List.of(), false);

    assertThat(CardReport.of(first.enrolment()).words())
        .isNotEmpty()
        .isEqualTo(CardReport.of(second.enrolment()).words())
        .isEqualTo(CardReport.of(shown).words());
  }

  @Test
  void aRingRefusesACardThatItDoesNotList() {
    assertThatThrownBy(() ->
            Cards.requireEnrolled(
                TestRing.shared(2, 3, 2, 2).freshRing(), location.open("", pin())))
        .isInstanceOfSatisfying(
            AdminException.class, e -> assertThat(e.reason()).isEqualTo(Reason.REFUSED));
  }

  private static char[] pin() {
    return "correct horse".toCharArray();
  }
}
