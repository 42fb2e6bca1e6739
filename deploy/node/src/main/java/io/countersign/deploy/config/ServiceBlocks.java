package io.countersign.deploy.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.Section;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * The blocks of a service's {@code node.conf} that the service's module reads itself.
 *
 * @param base the directory against which paths are resolved
 */
record ServiceBlocks(Map<String, Config> blocks, Path base) implements NodeConfig.Blocks {
  @Override
  public <T> T read(String name, BiFunction<Section, ProblemList, T> reader) {
    ProblemList problems = new ProblemList();
    Config block = blocks.getOrDefault(name, ConfigFactory.empty());
    HoconFields fields = new HoconFields(block, "service." + name + ".", base, problems);
    T read = reader.apply(fields, problems);
    fields.close();
    ConfigException.throwIfAny(
        "This node cannot start with service." + name + " in its node.conf", problems);
    return read;
  }
}
