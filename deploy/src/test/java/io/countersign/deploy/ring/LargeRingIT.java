package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.AskPattern;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorCommand.Accepted;
import io.countersign.coordinator.CoordinatorCommand.Found;
import io.countersign.coordinator.CoordinatorCommand.Reply;
import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Signs a document at the first attempt on rings of 20 and 63 real devices, each with its own log,
 * polynomial share and agents.
 */
@Tag("slow")
class LargeRingIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final byte[] DOCUMENT = "Sixty-three barrels.".getBytes(StandardCharsets.UTF_8);

  @ParameterizedTest
  @CsvSource({"10, 20", "32, 63"})
  void signs(int t, int n, @TempDir Path folder) throws Exception {
    assumeTrue(
        n == 20 || Boolean.getBoolean("countersign.full"),
        "127 nodes take a minute: -Dcountersign.full=true");
    ActorTestKit kit = LostNodeTest.kit(folder);
    try {
      TestRing ring = TestRing.polynomial(t, n);
      NodeFiles files = NodeFiles.write(ring, folder);
      TestProbe<RingOfActors.Event> events = kit.createTestProbe();
      ActorRef<RingOfActors.Message> actor =
          kit.spawn(
              RingOfActors.create(
                  new RingOfActors.Plan(
                      files,
                      files.newLogs("logs"),
                      List::of,
                      unhurried(),
                      Optional.empty(),
                      Set.of()),
                  events.ref()));
      events.expectMessageClass(RingOfActors.Ready.class, TIMEOUT);
      SignedRequest request =
          ring.request(
              DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", Instant.now());

      Reply accepted =
          ask(
              kit,
              actor,
              replyTo -> new CoordinatorCommand.Submit(request, Octets.of(DOCUMENT), replyTo));
      assertThat(accepted).isInstanceOf(Accepted.class);
      Reply reply =
          ask(
              kit,
              actor,
              replyTo ->
                  new CoordinatorCommand.Show(request.id(), TestRing.REQUESTER, TIMEOUT, replyTo));

      Found found = (Found) reply;
      assertThat(found.view().state()).isEqualTo("signed");
      assertThat(found.view().attempts()).isEqualTo(1);
      assertThat(found.view().signers()).hasSize(t);
      Signature verifier = Signature.getInstance("SHA256withRSA");
      verifier.initVerify(ring.ring().key(TestRing.MAIN).orElseThrow().publicKey());
      verifier.update(DOCUMENT);
      assertThat(verifier.verify(found.signature().orElseThrow().octets().toByteArray())).isTrue();
    } finally {
      kit.shutdownTestKit();
    }
  }

  /** Returns relaxed timeouts, because all devices share one machine's cores. */
  static CoordinatorLimits unhurried() {
    CoordinatorLimits d = CoordinatorLimits.defaults();
    return new CoordinatorLimits(
        TIMEOUT,
        TIMEOUT,
        TIMEOUT,
        Duration.ofSeconds(1),
        TIMEOUT,
        TIMEOUT,
        TIMEOUT,
        d.retryMin(),
        d.retryMax(),
        d.approvalFlush(),
        d.attemptsBeforeLongPauses(),
        d.attemptsAtOnce(),
        d.openRequests(),
        d.openContentOctets(),
        d.endedKept(),
        d.waitersPerRequest(),
        d.recoveries(),
        d.scheduling());
  }

  private static Reply ask(
      ActorTestKit kit,
      ActorRef<RingOfActors.Message> ring,
      Function<ActorRef<Reply>, CoordinatorCommand> question)
      throws Exception {
    return AskPattern.ask(
            ring,
            (ActorRef<Reply> replyTo) -> new RingOfActors.Tell(question.apply(replyTo)),
            TIMEOUT.plusSeconds(5),
            kit.scheduler())
        .toCompletableFuture()
        .get(TIMEOUT.toSeconds() + 10, TimeUnit.SECONDS);
  }
}
