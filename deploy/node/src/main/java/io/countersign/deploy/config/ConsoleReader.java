package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.Origin;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** The reader of {@code console} in the {@code node.conf} of an agents' node. */
final class ConsoleReader {
  private ConsoleReader() {}

  static NodeConfig.Console read(Fields fields, BindReader local, Problems problems) {
    URI url = url(fields.text("url"), problems);
    Endpoint listen = local.of("console", fields.endpoint("listen"));
    List<ClientConfig.Coordinator> api =
        fields.oneOrMore("api").stream()
            .map(one -> NodeConfigReader.coordinator(one, problems))
            .toList();
    Optional<NodeConfig.PemFiles> tls =
        fields.has("certificate") || fields.has("key")
            ? Optional.of(new NodeConfig.PemFiles(fields.path("certificate"), fields.path("key")))
            : Optional.empty();
    var console = new NodeConfig.Console(url, listen, fields.path("folder"), api, tls);
    fields.close();
    return console;
  }

  private static URI url(String text, Problems problems) {
    try {
      return Origin.https(text);
    } catch (IllegalArgumentException e) {
      if (!text.equals("?")) {
        problems.add("console.url: " + e.getMessage());
      }
      return URI.create("https://invalid");
    }
  }

  static void checkFiles(NodeConfig.PemFiles files, Problems problems) {
    problems.trusted("certificate of the console", files.certificate());
    problems.secret("TLS key of the console", files.key());
  }
}
