package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.BindReader;
import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.Origin;
import io.countersign.deploy.config.internal.ProblemList;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** The reader of {@code console} in the {@code node.conf} of an approvers' node. */
final class ConsoleReader {
  private ConsoleReader() {}

  static NodeConfig.Console read(HoconFields fields, BindReader local, ProblemList problems) {
    URI url = url("console.url", fields.text("url"), problems);
    Endpoint listen = local.of("console", fields.endpoint("listen"));
    List<ClientConfig.Coordinator> api = coordinators(fields, problems);
    Optional<NodeConfig.PemFiles> tls = pemFiles(fields);
    var console = new NodeConfig.Console(url, listen, fields.path("folder"), api, tls);
    fields.close();
    return console;
  }

  static List<ClientConfig.Coordinator> coordinators(HoconFields fields, ProblemList problems) {
    return fields.oneOrMore("api").stream()
        .map(one -> NodeConfigReader.coordinator(one, problems))
        .toList();
  }

  static Optional<NodeConfig.PemFiles> pemFiles(HoconFields fields) {
    return fields.has("certificate") || fields.has("key")
        ? Optional.of(new NodeConfig.PemFiles(fields.path("certificate"), fields.path("key")))
        : Optional.empty();
  }

  static URI url(String setting, String text, ProblemList problems) {
    try {
      return Origin.https(text);
    } catch (IllegalArgumentException e) {
      if (!text.equals("?")) {
        problems.add(setting + ": " + e.getMessage());
      }
      return URI.create("https://invalid");
    }
  }

  static void checkFiles(String server, NodeConfig.PemFiles files, ProblemList problems) {
    problems.trusted("certificate of the " + server, files.certificate());
    problems.secret("TLS key of the " + server, files.key());
  }
}
