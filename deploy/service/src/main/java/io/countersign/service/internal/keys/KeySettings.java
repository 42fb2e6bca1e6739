package io.countersign.service.internal.keys;

import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.Section;
import io.countersign.protocol.internal.text.Printable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The block {@code service.keys} of a node's configuration.
 *
 * @param cacheSize the most keys that the engines together keep loaded
 * @param refresh the interval of {@link KeyServer#refresh}; zero leaves it to the caller
 * @param builtIn false to use data keys only in the listed engines
 * @param moveStore true to move the embedded store to the database before unsealing
 */
public record KeySettings(
    int cacheSize,
    Duration refresh,
    boolean builtIn,
    List<EngineSettings> engines,
    boolean moveStore) {
  public static final KeySettings DEFAULT =
      new KeySettings(1000, Duration.ofSeconds(1), true, List.of(), false);

  /** Reads the block, which may be empty. The caller closes it. */
  public static KeySettings read(Section block, ProblemList problems) {
    int cacheSize = block.has("cache-size") ? block.number("cache-size") : DEFAULT.cacheSize;
    if (cacheSize < 1 || cacheSize > 100_000) {
      problems.add("service.keys.cache-size must be between 1 and 100000");
    }
    Duration refresh =
        block.duration("refresh", DEFAULT.refresh, Duration.ofMillis(100), Duration.ofSeconds(10));
    boolean builtIn = block.flag("built-in-engine", true);
    List<EngineSettings> engines = new ArrayList<>();
    if (block.has("engines")) {
      Set<String> names = new HashSet<>(Set.of(Engine.BUILT_IN));
      for (Section entry : block.objects("engines")) {
        String name = entry.text("name");
        if (!names.add(name)) {
          problems.add(
              "service.keys.engines: the name '"
                  + Printable.of(name)
                  + "' is taken: choose another");
        }
        engines.add(engine(name, entry, problems));
        entry.close();
      }
    }
    if (!builtIn && engines.isEmpty()) {
      problems.add(
          "service.keys has no engine: list one in engines, or set built-in-engine = true");
    }
    return new KeySettings(
        cacheSize, refresh, builtIn, List.copyOf(engines), block.flag("move-store", false));
  }

  private static EngineSettings engine(String name, Section entry, ProblemList problems) {
    if (entry.oneOf("kind", "pkcs11", List.of("pkcs11", "software")).equals("software")) {
      Path keyFile = entry.path("key-file");
      problems.secret("key file of engine " + name, keyFile);
      return new EngineSettings.Software(name, keyFile);
    }
    Path library = entry.path("library");
    if (!TokenEngine.PLAIN_PATH.matcher(library.toAbsolutePath().toString()).matches()) {
      problems.add(
          "the library of engine "
              + name
              + " needs a path without \", \\, $ or control characters");
    }
    problems.readable("the library of engine " + name, library);
    Path pinFile = entry.path("pin-file");
    problems.secret("PIN file of engine " + name, pinFile);
    return new EngineSettings.Token(name, library.toAbsolutePath(), entry.text("token"), pinFile);
  }

  /** Returns the engines. They connect at their first use and need no closing. */
  public List<Engine> openEngines() {
    return Stream.concat(
            builtIn ? Stream.of(SoftwareEngine.builtIn()) : Stream.empty(),
            engines.stream().map(EngineSettings::open))
        .toList();
  }
}
