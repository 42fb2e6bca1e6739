package io.countersign.deploy.config;

import com.typesafe.config.ConfigFactory;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.Section;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BiFunction;

/** Reads one block of a service's settings as a node does. */
public final class ConfigBlocks {
  private ConfigBlocks() {}

  public static <T> T read(
      String name, String text, Path base, BiFunction<Section, ProblemList, T> reader) {
    return new ServiceBlocks(Map.of(name, ConfigFactory.parseString(text)), base)
        .read(name, reader);
  }
}
