package io.countersign.deploy.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.ConfigFactory;
import io.countersign.deploy.testkit.RingTestKit.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The kit's faults take effect, and its judge can fail. */
class RingTestKitIT {
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final byte[] DOCUMENT = {1, 2, 3};

  @TempDir private Path dir;
  private ActorTestKit kit;

  @BeforeEach
  void createKit() {
    kit = ActorTestKit.create(ConfigFactory.parseMap(RingTestKit.settings(dir)));
  }

  @AfterEach
  void endKit() {
    kit.shutdownTestKit();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "APPROVE,serial,agents",
    "APPROVED,parallel,agents",
    "VOTE,parallel,device",
    "VOTED,serial,device",
    "SIGN,serial,device",
    "SIGNED,serial,device",
    "SIGNED,parallel,device"
  })
  void aNeededNodeIsStoppedAtAStepAndComesBack(Step step, String mode, String kind)
      throws Exception {
    var ring = RingTestKit.start(dir, 2, 2);
    var stopped = ring.at(step, ring::stop);
    String id = ring.submit(DOCUMENT, mode);
    String node = stopped.get(2, TimeUnit.MINUTES);

    assertThat(node).startsWith(kind);
    assertThat(ring.await(id, Duration.ZERO).signature()).isEmpty();
    ring.bringBack(node);
    ring.judge(WAIT);
  }

  @Tag("slow")
  @Test
  void theLargestRingSignsAnyDocumentWithoutItsSpareDevices() throws Exception {
    var ring = RingTestKit.start(dir, 4, 7);
    List.of("device-1", "agents-2", "device-3").forEach(ring::cut);
    ring.submit(new byte[0], "serial");
    ring.submit(new byte[5_000_000], "parallel");
    ring.judge(WAIT);
  }

  @Test
  void aCoordinatorThatComesBackFinishesTheRequest() throws Exception {
    var ring = RingTestKit.start(dir, 2, 2);
    var stopped = ring.at(Step.SIGNED, device -> ring.stop("coordinator"));
    String id = ring.submit(DOCUMENT, "serial");
    stopped.get(2, TimeUnit.MINUTES);

    assertThatThrownBy(() -> ring.await(id, Duration.ZERO)).hasMessageContaining("is stopped");
    ring.bringBack("coordinator");
    ring.judge(WAIT);
  }

  @Test
  @Tag("slow")
  void aRingWithoutADealerSignsAfterADeviceHasLostItsNonces() throws Exception {
    var ring = RingTestKit.startWithoutDealer(dir, 2, 2);
    var stopped = ring.at(Step.SIGN, ring::stop);
    String id = ring.submit(DOCUMENT, "parallel");
    ring.bringBack(stopped.get(2, TimeUnit.MINUTES));

    assertThat(ring.await(id, WAIT).signature().orElseThrow().length()).isEqualTo(64);
    ring.judge(WAIT);
  }

  @Test
  void aCutLosesTheMessageAndEndsWhenTheNodeIsBroughtBack() throws Exception {
    var ring = RingTestKit.start(dir, 2, 3);
    var cut = ring.at(Step.VOTE, ring::cut);
    String id = ring.submit(DOCUMENT, "parallel");

    assertThat(ring.await(id, WAIT).signature()).isPresent();
    String other = cut.get().equals("device-1") ? "device-2" : "device-1";
    assertThat(Files.readString(log(other))).contains(id);
    assertThat(Files.readString(log(cut.get()))).doesNotContain(id);
    ring.stop(other);
    ring.bringBack(cut.get());
    ring.submit(DOCUMENT, "parallel");
    ring.judge(WAIT);
  }

  @Test
  void theJudgeFindsARequestThatWasNotSigned() throws Exception {
    var ring = RingTestKit.start(dir, 2, 2);
    ring.stop("device-1");
    String id = ring.submit(DOCUMENT, "parallel");

    assertFails(ring, "LOST " + id.substring(0, 12));
  }

  @Test
  void theJudgeFindsADeviceThatForgotItsPart() throws Exception {
    var ring = RingTestKit.start(dir, 2, 2);
    ring.stop("device-1");
    byte[] before = Files.readAllBytes(log("device-1"));
    ring.bringBack("device-1");
    ring.await(ring.submit(DOCUMENT, "parallel"), WAIT);
    ring.stop("device-1");
    Files.write(log("device-1"), before);

    assertFails(ring, "UNRECORDED", "device-1 signed at attempt");
  }

  @Test
  void theJudgeFailsATestWhoseFaultsDidNotHappen() throws Exception {
    var ring = RingTestKit.start(dir, 2, 2);
    var mistyped = ring.at(Step.VOTE, device -> ring.stop("device-9"));
    ring.await(ring.submit(DOCUMENT, "parallel"), WAIT);
    ring.cut("coordinator");
    var late = ring.at(Step.SIGN, ring::stop);

    assertFails(ring, "at VOTE failed", "no node device-9", "at SIGN never ran");
    assertThatThrownBy(mistyped::get).hasCauseInstanceOf(IllegalArgumentException.class);
    assertThat(late).isNotDone();
  }

  @Test
  void mistakesAreNamed() throws Exception {
    assertThatThrownBy(() -> RingTestKit.start(dir.resolve("other"), 2, 2))
        .hasMessageContaining("RingTestKit.settings");
    assertThatThrownBy(() -> RingTestKit.start(dir, 2, 8)).hasMessageContaining("2 of 8");
    var ring = RingTestKit.start(dir, 2, 2);
    assertThatThrownBy(() -> RingTestKit.start(dir, 2, 2)).hasMessageContaining("own directory");
    assertThatThrownBy(() -> ring.submit(DOCUMENT, "fast")).hasMessageContaining("no mode fast");
    assertThatThrownBy(() -> ring.await("00", WAIT)).hasMessageContaining("no request 00");
    assertFails(ring, "nothing to judge");
  }

  private static void assertFails(RingTestKit ring, String... findings) {
    assertThatThrownBy(() -> ring.judge(Duration.ZERO))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(findings);
  }

  private Path log(String node) throws IOException {
    try (Stream<Path> files = Files.list(dir.resolve("logs").resolve(node))) {
      return files.filter(file -> file.toString().endsWith(".jsonl")).findAny().orElseThrow();
    }
  }
}
