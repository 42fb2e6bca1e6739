package io.countersign.deploy.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.countersign.deploy.config.internal.Hocon;
import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.protocol.evidence.MachineRule;
import java.nio.file.Path;
import java.util.List;

/** A HOCON file with the rules of one machine: {@code version = 1} and a list {@code rules}. */
public final class RulesFile {
  private static final int VERSION = 1;

  private RulesFile() {}

  /**
   * Reads the rules.
   *
   * @throws ConfigException listing all problems of the file
   */
  public static List<MachineRule> read(Path file) {
    String heading = "The rules in " + file + " cannot be used";
    ProblemList problems = new ProblemList();
    Config config =
        problems.readable("file of rules", file)
            ? Hocon.parse(file, problems::add)
            : ConfigFactory.empty();
    ConfigException.throwIfAny(heading, problems);
    HoconFields fields =
        new HoconFields(config, "", file.toAbsolutePath().resolveSibling(""), problems);
    int version = fields.number("version");
    if (version != VERSION) {
      problems.add("version is " + version + ", and this program reads version " + VERSION);
      ConfigException.throwIfAny(heading, problems);
    }
    List<MachineRule> rules = MachineRulesReader.read(fields, problems);
    fields.close();
    ConfigException.throwIfAny(heading, problems);
    return rules;
  }
}
