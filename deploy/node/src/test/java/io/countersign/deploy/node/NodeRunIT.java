package io.countersign.deploy.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.javadsl.Behaviors;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.countersign.deploy.ceremony.TestRing;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.evidence.InterimCoordinator;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.nio.file.Path;
import java.time.Clock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The reason that a node logs when its actor system ends. */
@Timeout(180)
class NodeRunIT {
  private static final Clock CLOCK = Clock.systemUTC();
  private static final String NODE = "coordinator";

  @TempDir private Path home;
  private final Logger logger = (Logger) LoggerFactory.getLogger(NodeRun.class);
  private final Level level = logger.getLevel();
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void captureLog() {
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.WARN);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(log);
    logger.setLevel(level);
  }

  private NodeConfig coordinatorOfNewRing(String ring) throws Exception {
    RingPlan plan = new RingPlan(ring, 2048, new Threshold(2, 2));
    return NodeConfigReader.read(TestRing.make(home, plan).node(NODE).config());
  }

  private RingRecord.PartyEntry otherKeys() throws Exception {
    try (NodeKeys keys = NodeKeys.open(coordinatorOfNewRing("other"), CLOCK)) {
      return keys.ring().record().parties().stream()
          .filter(party -> party.name().equals(NODE))
          .findFirst()
          .orElseThrow();
    }
  }

  /** Returns a role that stops its system as soon as the ring has changed, as a removal does. */
  private static NodePart removedAfterChange(Ring ring, RingRecord.PartyEntry changed) {
    return outbox ->
        Behaviors.setup(context -> {
          ring.accept(InterimCoordinator.of(ring, changed));
          context.getSystem().terminate();
          return Behaviors.ignore();
        });
  }

  @Test
  void aChangedNodeThatIsRemovedFromTheClusterFirstStillSaysWhy() throws Exception {
    NodeConfig config = coordinatorOfNewRing("own");
    RingRecord.PartyEntry changed = otherKeys();
    try (NodeKeys keys = NodeKeys.open(config, CLOCK)) {
      NodeExit exit =
          new NodeRun(config.common(), keys.own(), CLOCK)
              .withActors(
                  () -> removedAfterChange(keys.ring(), changed),
                  ActorSystemSetup.empty(),
                  failure -> NodeExit.FAULT);

      assertThat(exit).isEqualTo(NodeExit.REJOIN);
      assertThat(log.list)
          .extracting(ILoggingEvent::getFormattedMessage)
          .anyMatch(line -> line.contains("gives this node new keys"));
    }
  }
}
