package io.countersign.service.internal.keys;

import io.countersign.service.internal.storage.MemoryStorage;
import io.countersign.service.internal.storage.Storage;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** Key servers with a fixed root key, the built-in engine and no background thread. */
public final class TestKeys {
  public static final Domain DOMAIN = new Domain("test", false);
  public static final KeySettings SETTINGS =
      new KeySettings(100, Duration.ZERO, true, List.of(), false);

  private TestKeys() {}

  public static byte[] root() {
    byte[] root = new byte[32];
    Arrays.fill(root, (byte) 7);
    return root;
  }

  public static KeyServer open() {
    return open(new MemoryStorage());
  }

  public static KeyServer open(Storage storage) {
    return open(storage, Clock.systemUTC(), SETTINGS.openEngines());
  }

  static KeyServer open(Storage storage, Clock clock, List<Engine> engines) {
    return KeyServer.open(
        new Roots(List.of(root()), () -> 1, /* askedForEarlier= */ false),
        DOMAIN,
        storage,
        SETTINGS,
        engines,
        engine -> true,
        event -> {},
        clock);
  }

  /** Returns a cached, exportable and importable label whose mechanism is its type's name. */
  public static Label label(String name, KeyType type) {
    return new Label(name, type.name(), type, Duration.ofMinutes(5), true, true, 1);
  }
}
