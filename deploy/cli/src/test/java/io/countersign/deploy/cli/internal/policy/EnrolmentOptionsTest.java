package io.countersign.deploy.cli.internal.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class EnrolmentOptionsTest {
  private final TestPeople people = new TestPeople(TestRing.shared(2, 3));
  private final List<EnrolmentFile> team =
      Stream.of("ada", "bo")
          .map(people::enrol)
          .map(jws -> new EnrolmentFile(jws, Enrolment.verified(jws)))
          .toList();

  private static void fails(Reason exit, String reason, ThrowableAssert.ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining(reason)
        .isInstanceOfSatisfying(AdminException.class, e -> assertThat(e.reason()).isEqualTo(exit));
  }

  private void confirm(String typed, String... arguments) throws IOException {
    CommandLine.populateCommand(new EnrolmentOptions(), arguments)
        .confirm(team.get(0), new BufferedReader(new StringReader(typed)));
  }

  @Test
  void anEnrolmentNeedsItsWordsOrAYes() throws IOException {
    confirm("Yes\n");
    confirm("", "--words", " " + team.get(0).words().toUpperCase(Locale.ROOT).replace(" ", ",\n"));
    fails(Reason.LOCAL, "not confirmed", () -> confirm(""));
    fails(Reason.LOCAL, "not confirmed", () -> confirm("no\n"));
    fails(
        Reason.REFUSED,
        "does not have the words",
        () -> confirm("yes\n", "--words", team.get(1).words()));
  }
}
