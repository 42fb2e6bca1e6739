package io.countersign.deploy.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigSyntax;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.Section;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BiFunction;

/** Fuzzes the values in a block of the service's settings. */
public final class BlockParts {
  private BlockParts() {}

  /** Inputs are JSON, which has no includes; the entry {@code configuration} covers the syntax. */
  public static <T> Part of(
      Path folder, String name, BiFunction<Section, ProblemList, T> reader, String sample) {
    String json = ConfigFactory.parseString(sample).root().render(ConfigRenderOptions.concise());
    return Part.of(
            Form.JSON,
            input -> new ServiceBlocks(Map.of(name, parse(input)), folder).read(name, reader),
            Scene.utf8(json))
        .refusing(ConfigException.class, EvidenceException.class);
  }

  private static Config parse(byte[] input) {
    Part.accepted(Json.read("fuzz", input, JsonNode.class).isObject());
    try {
      return ConfigFactory.parseString(
          new String(input, StandardCharsets.UTF_8),
          ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON));
    } catch (com.typesafe.config.ConfigException e) {
      throw new EvidenceException("fuzz", "not a block");
    }
  }
}
