package io.countersign.coordinator.internal.replication;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.coordinator.journal.internal.CaStorageSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Supplies the {@link CoordinatorReport}, the state of each of the ring's coordinators, to the HTTP
 * API. It samples the Raft leader's progress, so that the report can tell which members lag. One
 * per actor system. Thread-safe.
 */
public final class GroupWatch implements Extension {
  private static final Id ID = new Id();

  /** A member is behind only if it lacks what the leader had at least this long ago. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  private final ExtendedActorSystem system;
  private volatile Optional<Supplier<GroupState>> group = Optional.empty();

  /** The leader's status at the last sample, and at the one before. */
  private volatile Optional<MemberStatus> last = Optional.empty();

  private volatile Optional<MemberStatus> earlier = Optional.empty();

  private GroupWatch(ExtendedActorSystem system) {
    this.system = system;
  }

  public static GroupWatch get(ClassicActorSystemProvider system) {
    return ID.get(system.classicSystem());
  }

  /** Starts to watch the group of a coordinator that replicates its journal. */
  public void follow(Supplier<GroupState> state) {
    group = Optional.of(state);
    system
        .scheduler()
        .scheduleWithFixedDelay(GRACE, GRACE, () -> sample(state.get()), system.dispatcher());
  }

  private void sample(GroupState state) {
    earlier = last;
    last = GroupReport.leaderOf(state);
  }

  /**
   * Returns the current report. Without a Raft group, it only names this coordinator's kind of
   * storage.
   *
   * @param self this coordinator's name
   */
  public CoordinatorReport report(String self) {
    if (group.isPresent()) {
      return new GroupReport(group.get().get(), earlier).build();
    }
    boolean hasDatabase = CaStorageSettings.of(system).containsKey("url");
    return CoordinatorReport.withoutGroup(
        self, hasDatabase ? CoordinatorReport.DATABASE : CoordinatorReport.JOURNAL);
  }

  private static final class Id extends AbstractExtensionId<GroupWatch> {
    @Override
    public GroupWatch createExtension(ExtendedActorSystem system) {
      return new GroupWatch(system);
    }
  }
}
