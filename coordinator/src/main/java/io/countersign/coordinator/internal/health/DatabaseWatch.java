package io.countersign.coordinator.internal.health;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import io.countersign.assessment.internal.facts.DatabaseView;
import io.countersign.assessment.internal.facts.DatabaseView.Member;
import io.countersign.coordinator.journal.internal.CaStorageSettings;
import io.countersign.protocol.internal.io.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Probes the coordinator's PostgreSQL servers on demand, and caches the result for ten seconds.
 * Thread-safe.
 */
public final class DatabaseWatch implements Extension {
  private static final Id ID = new Id();
  private static final Duration FRESH = Duration.ofSeconds(10);

  /**
   * The timeout of a probe. It is shorter than that of the status query that waits for the result.
   */
  private static final long SECONDS = 3;

  private final List<DatabaseProbe> probes;
  private CompletionStage<DatabaseView> last = CompletableFuture.completedFuture(DatabaseView.NONE);
  private long due = System.nanoTime();

  private DatabaseWatch(Map<String, String> settings) {
    String url = settings.get("url");
    this.probes =
        url == null
            ? List.of()
            : DatabaseProbe.of(
                url, settings.getOrDefault("user", ""), settings.getOrDefault("password", ""));
  }

  public static DatabaseWatch get(ClassicActorSystemProvider system) {
    return ID.get(system.classicSystem());
  }

  /**
   * Returns the servers' states. The stage never fails: a server that does not answer is reported
   * as silent.
   */
  public synchronized CompletionStage<DatabaseView> view() {
    if (System.nanoTime() - due >= 0) {
      due = System.nanoTime() + FRESH.toNanos();
      List<CompletableFuture<Member>> all = probes.stream().map(DatabaseWatch::look).toList();
      last =
          CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
              .thenApply(
                  done -> new DatabaseView(all.stream().map(CompletableFuture::join).toList()));
    }
    return last;
  }

  private static CompletableFuture<Member> look(DatabaseProbe probe) {
    CompletableFuture<Member> found = new CompletableFuture<>();
    DaemonThreads.start("database-probe", () -> found.complete(probe.look()));
    return found.completeOnTimeout(probe.late(), SECONDS, TimeUnit.SECONDS);
  }

  private static final class Id extends AbstractExtensionId<DatabaseWatch> {
    @Override
    public DatabaseWatch createExtension(ExtendedActorSystem system) {
      return new DatabaseWatch(CaStorageSettings.of(system));
    }
  }
}
