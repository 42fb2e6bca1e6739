package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.ceremony.RosterView;
import java.io.BufferedReader;
import java.io.StringReader;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TypedAnswerTest {
  private static final RosterView ROSTER = new RosterView("ab12", List.of(), "", List.of());

  @Test
  void yesCountsOnceHeHasSeenTheRoster() throws Exception {
    assertThat(answer("yes\n")).contains("nobody can be asked");
    assertThat(answer("yes ab12\n")).isEmpty();
  }

  @Test
  void yesToAnotherRosterIsANo() throws Exception {
    assertThat(answer("yes ff00\n")).contains("another roster");
  }

  @Test
  void noIsNoWithWhatHeSays() throws Exception {
    assertThat(answer("no who is basalt?\n")).contains("who is basalt?");
  }

  /** Returns the reason for refusing, if any. All input is typed before the question. */
  private static String answer(String typed) throws Exception {
    CountDownLatch ended = new CountDownLatch(1);
    TypedAnswer person =
        TypedAnswer.from(
            new BufferedReader(new StringReader(typed)), roster -> {}, ended::countDown);
    assertThat(ended.await(20, TimeUnit.SECONDS)).isTrue();
    return person.agrees(ROSTER).toCompletableFuture().get(20, TimeUnit.SECONDS).orElse("");
  }
}
