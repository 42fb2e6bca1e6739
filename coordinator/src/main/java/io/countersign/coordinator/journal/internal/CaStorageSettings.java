package io.countersign.coordinator.journal.internal;

import akka.actor.ActorSystem;
import com.typesafe.config.Config;
import java.util.HashMap;
import java.util.Map;

/** Reads the settings that say where the journal, and with it the CA database, is kept. */
public final class CaStorageSettings {
  /** Path of the settings. */
  public static final String PATH = "countersign.ca-storage";

  /** The name of the embedded journal's directory among them. */
  public static final String JOURNAL_DIR = "journal-dir";

  private CaStorageSettings() {}

  /** Returns the settings by their names under {@link #PATH}. They may include a password. */
  public static Map<String, String> of(ActorSystem system) {
    Config config = system.settings().config();
    Map<String, String> settings = new HashMap<>();
    config
        .getConfig(PATH)
        .entrySet()
        .forEach(one -> settings.put(one.getKey(), String.valueOf(one.getValue().unwrapped())));
    settings.put(JOURNAL_DIR, config.getString("countersign.journal.dir"));
    return settings;
  }
}
