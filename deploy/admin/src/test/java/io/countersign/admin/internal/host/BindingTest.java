package io.countersign.admin.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BindingTest {
  private static String of(String host, String address) throws IOException {
    return Binding.of(host, Optional.of(InetAddress.getByName(address)));
  }

  @Test
  void aNameThatOthersWouldNotReachHereGetsAWildcard() throws IOException {
    assertThat(of("fra.example", "127.0.1.1")).isEqualTo("0.0.0.0");
    assertThat(of("fra.example", "203.0.113.7")).isEqualTo("0.0.0.0");
    assertThat(of("fra.example", "2001:db8::7")).isEqualTo("::");
    assertThat(Binding.of("fra.example", Optional.empty())).isEqualTo("0.0.0.0");
    assertThat(of("127.0.0.1", "127.0.0.1")).isEqualTo("127.0.0.1");
    assertThat(of("localhost", "127.0.0.1")).isEqualTo("localhost");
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
