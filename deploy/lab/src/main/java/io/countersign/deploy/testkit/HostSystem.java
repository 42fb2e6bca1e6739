package io.countersign.deploy.testkit;

import akka.actor.AbstractExtensionId;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import io.countersign.coordinator.journal.SyncedJournal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An Akka extension through which a ring finds its actor system, so that the supported API names no
 * type of Akka.
 */
final class HostSystem extends AbstractExtensionId<Extension> {
  private static final String JOURNAL = SyncedJournal.PLUGIN_ID + ".dir";
  private static final Map<String, ActorSystem<?>> BY_JOURNAL = new ConcurrentHashMap<>();

  static Map<String, Object> settings(Path directory) {
    return Map.ofEntries(
        Map.entry("akka.extensions", List.of(HostSystem.class.getName())),
        Map.entry("akka.persistence.journal.plugin", SyncedJournal.PLUGIN_ID),
        Map.entry("akka.persistence.snapshot-store.plugin", "akka.persistence.no-snapshot-store"),
        Map.entry(JOURNAL, journal(directory)));
  }

  static ActorSystem<?> of(Path directory) {
    ActorSystem<?> system = BY_JOURNAL.get(journal(directory));
    if (system == null) {
      throw new IllegalStateException(
          "no actor system runs for "
              + directory
              + ": first call ActorTestKit.create(ConfigFactory.parseMap(RingTestKit.settings(directory)))");
    }
    return system;
  }

  private static String journal(Path directory) {
    return directory.toAbsolutePath().normalize().resolve("journal").toString();
  }

  @Override
  public Extension createExtension(ExtendedActorSystem system) {
    String journal = system.settings().config().getString(JOURNAL);
    ActorSystem<?> typed = Adapter.toTyped(system);
    BY_JOURNAL.put(journal, typed);
    Runnable forget = () -> BY_JOURNAL.remove(journal, typed);
    system.registerOnTermination(forget);
    return new Extension() {};
  }
}
