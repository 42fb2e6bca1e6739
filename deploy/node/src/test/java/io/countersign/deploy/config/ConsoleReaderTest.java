package io.countersign.deploy.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.countersign.deploy.config.internal.BindReader;
import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.ProblemList;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ConsoleReaderTest {
  private static final String GOOD =
      """
      bind.console.port = 8443
      console {
        url = "https://Approve.example.com/"
        listen { host = "10.0.0.1", port = 443 }
        folder = console
        api = [{ coordinator = north, host = "10.0.0.2", port = 8440 }]
      }
      """;

  private static NodeConfig.Console read(String text) {
    ProblemList problems = new ProblemList();
    HoconFields node =
        new HoconFields(ConfigFactory.parseString(text), "", Path.of("/node"), problems);
    NodeConfig.Console console =
        ConsoleReader.read(node.object("console"), new BindReader(node, problems), problems);
    ConfigException.throwIfAny("test", problems);
    return console;
  }

  @Test
  void keepsThePublicOriginApartFromTheSocket() {
    NodeConfig.Console console = read(GOOD);
    assertThat(console.url()).hasToString("https://approve.example.com");
    assertThat(console.listen()).hasToString("10.0.0.1:8443");
    assertThat(console.tls()).isEmpty();
  }

  @Test
  void refusesPlainHttpAndACertificateWithoutItsKey() {
    assertThatThrownBy(() -> read(GOOD.replace("https", "http") + "console.certificate = a.pem"))
        .hasMessageContainingAll("console.url", "console.key");
  }
}
