package io.countersign.admin.internal.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.internal.net.FakeNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BindingTest {
  private static String of(String host, String... addresses) {
    return Binding.of(host, new FakeNetwork("192.0.2.1", "2001:db8::1").name(host, addresses));
  }

  @Test
  void aNameThatOthersWouldNotReachHereGetsAWildcard() throws IOException {
    assertThat(of("fra.example", "127.0.1.1")).isEqualTo("0.0.0.0");
    assertThat(of("fra.example", "203.0.113.7")).isEqualTo("0.0.0.0");
    assertThat(of("fra.example", "2001:db8::7")).isEqualTo("::");
    assertThat(Binding.of("fra.example", new FakeNetwork())).isEqualTo("0.0.0.0");
    assertThat(of("fra.example", "192.0.2.1", "2001:db8::1")).isEqualTo("0.0.0.0");
    assertThat(of("fra.example", "203.0.113.7", "2001:db8::1")).isEqualTo("0.0.0.0");
    assertThat(of("fra.example", "192.0.2.1")).isEqualTo("fra.example");
    assertThat(of("127.0.0.1", "127.0.0.1")).isEqualTo("127.0.0.1");
    assertThat(of("localhost", "127.0.0.1")).isEqualTo("localhost");
  }

  @Test
  void anApiOnLoopbackIsNotOpenedToOthers(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("node.conf"),
            """
            listen { host = "203.0.113.7", port = 7100 }
            coordinator { api { host = "127.0.0.1", port = 7443 } }
            """);
    ConfigFile config = new ConfigFile(file);
    Binding.applyTo(config);
    config.save();
    assertThat(file).content().contains("host = \"0.0.0.0\", api.host = \"127.0.0.1\"");
  }

  @Test
  void anOperatorsBindStays(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("node.conf");
    String listen = "listen { host = \"203.0.113.7\", port = 7100 }\n";
    for (String own : new String[] {"", "bind { host = \"10.0.0.5\" }\n"}) {
      ConfigFile config = new ConfigFile(Files.writeString(file, listen + own));
      Binding.applyTo(config);
      assertThat(config.save()).isEqualTo(own.isEmpty());
      assertThat(file).content().contains(own.isEmpty() ? "host = \"0.0.0.0\"" : own);
    }
  }
}
