package io.countersign.deploy.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.countersign.deploy.config.internal.Hocon;
import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.protocol.evidence.internal.NameRule;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The file beside an approvers' node's {@code node.conf} that lets it validate ACME challenges.
 *
 * @param networks the only ones that it connects to for http-01 and tls-alpn-01
 */
public record ValidatorFile(
    List<NameRule> networks, Optional<Endpoint> resolver, int httpPort, int tlsPort) {
  public static final String NAME = "validator.conf";
  private static final int VERSION = 1;
  private static final int TLS_PORT = 443;

  /**
   * Reads the file.
   *
   * @throws ConfigException listing all its problems
   */
  public static ValidatorFile read(Path file) {
    String heading = "The settings in " + file + " cannot be used";
    ProblemList problems = new ProblemList();
    Config config =
        problems.readable("file of the validator", file)
            ? Hocon.parse(file, problems::add)
            : ConfigFactory.empty();
    ConfigException.throwIfAny(heading, problems);
    HoconFields fields =
        new HoconFields(config, "", file.toAbsolutePath().resolveSibling(""), problems);
    if (fields.number("version") != VERSION) {
      problems.add("this program reads only version " + VERSION);
    }
    List<NameRule> networks = new ArrayList<>();
    for (String text : fields.texts("networks")) {
      try {
        networks.add(NameRule.parse("ip:" + text));
      } catch (IllegalArgumentException e) {
        problems.add("networks: " + e.getMessage());
      }
    }
    Optional<String> resolver =
        fields.has("resolver") ? Optional.of(fields.address("resolver")) : Optional.empty();
    int httpPort = port(fields, "http-port", 80, problems);
    int tlsPort = port(fields, "tls-port", TLS_PORT, problems);
    fields.close();
    ConfigException.throwIfAny(heading, problems);
    return new ValidatorFile(
        List.copyOf(networks), resolver.map(Endpoint::parse), httpPort, tlsPort);
  }

  private static int port(HoconFields fields, String name, int standard, ProblemList problems) {
    int port = fields.has(name) ? fields.number(name) : standard;
    if (port < 1 || port > 65535) {
      problems.add(name + " must be 1 to 65535");
    }
    return port;
  }
}
