package io.countersign.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.ChangeSamples.Asked;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.DeviceProtocol;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests local changes that compete with an ordinary one, at a running coordinator. */
class LocalChangesIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final Duration DAY = Duration.ofDays(1);

  private final TestRing made = TestRing.shared(2, 3, 2, 2);
  private final ChangeSamples samples = new ChangeSamples(made);
  private final Path folder;

  LocalChangesIT(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void theManagersOfAClassAreRevokedAgainstTheirWillAcrossARestart() {
    Asked revocation = samples.revocation(Instant.now(), DAY);
    Asked local = samples.local("pawn", Instant.now(), DAY);
    try (FakeNet net = new FakeNet(made)) {
      try (TestCoordinator first = TestCoordinator.start(made, net, folder)) {
        submit(first, revocation, "ada");
        submit(first, local, "mal", "max");

        RequestView held = view(first, local, Duration.ZERO);
        assertThat(held.state()).isEqualTo(RequestView.WAITING);
        assertThat(held.missing()).contains(revocation.signed().id().hex());
      }
      try (TestCoordinator next = TestCoordinator.start(made, net, folder)) {
        assertThat(view(next, local, Duration.ZERO).state()).isEqualTo(RequestView.WAITING);
        submit(next, revocation, "bo");

        assertThat(view(next, revocation, TIMEOUT).state()).isEqualTo("signed");
        RequestView ended = view(next, local, TIMEOUT);
        assertThat(ended.reason()).contains("while this request waited");
        assertThat(ended.attempts()).isZero();
      }
    }
    assertThat(made.ring().agent("mal").orElseThrow().revoked()).isTrue();
  }

  @Test
  void aLocalChangeGoesOnOnceTheOrdinaryOneEndsWhateverIsFiledUnapproved() {
    Asked revocation = samples.revocation(Instant.now(), DAY);
    Asked local = samples.local("pawn", Instant.now(), DAY);
    try (FakeNet net = new FakeNet(made);
        TestCoordinator coordinator = TestCoordinator.start(made, net, folder)) {
      submit(coordinator, revocation, "ada");
      submit(coordinator, samples.again(revocation, Instant.now(), DAY.plus(DAY)));
      submit(coordinator, local, "mal", "max");

      assertThat(cancel(coordinator, revocation)).isInstanceOf(CoordinatorCommand.Found.class);

      assertThat(view(coordinator, local, TIMEOUT).state()).isEqualTo("signed");
    }
  }

  @Test
  void aLocalChangeThatDevicesMayHaveVotedForCannotBeCancelled() {
    CompletableFuture<Boolean> asked = new CompletableFuture<>();
    Asked local = samples.local("pawn", Instant.now(), DAY);
    try (FakeNet net = new FakeNet(made);
        TestCoordinator coordinator = TestCoordinator.start(made, net, folder)) {
      net.watch(message -> {
        if (message instanceof DeviceProtocol.Prepare) {
          List.of("device-1", "device-2", "device-3").forEach(net::kill);
          asked.complete(true);
        }
      });
      submit(coordinator, local, "mal", "max");
      TestCoordinator.await(asked);

      assertThat(cancel(coordinator, local))
          .isInstanceOfSatisfying(
              CoordinatorCommand.NotTaken.class,
              no -> assertThat(no.why().check()).isEqualTo("request:signing"));
      assertThat(view(coordinator, local, Duration.ZERO).over()).isFalse();
    }
  }

  private void submit(TestCoordinator coordinator, Asked asked, String... approvers) {
    coordinator.submit(asked.signed(), asked.document().toByteArray());
    for (String name : approvers) {
      String evidence = samples.approval(name, asked);
      assertThat(
              ask(
                  coordinator,
                  to ->
                      new CoordinatorCommand.Decide(
                          asked.signed().id(), name, Approval.TYPE, evidence, to)))
          .isInstanceOf(CoordinatorCommand.Found.class);
    }
  }

  private static RequestView view(TestCoordinator coordinator, Asked asked, Duration waitFor) {
    return coordinator.found(asked.signed().id(), waitFor).view();
  }

  private static CoordinatorCommand.Reply cancel(TestCoordinator coordinator, Asked asked) {
    return ask(
        coordinator,
        to -> new CoordinatorCommand.Cancel(asked.signed().id(), TestRing.REQUESTER, to));
  }

  private static CoordinatorCommand.Reply ask(
      TestCoordinator coordinator,
      Function<ActorRef<CoordinatorCommand.Reply>, CoordinatorCommand> command) {
    return TestCoordinator.await(coordinator.ask(command));
  }
}
