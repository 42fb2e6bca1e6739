package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.AptRepository.bytes;
import static io.countersign.admin.internal.index.IndexCheckTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class WebFilesIT {
  @Test
  void tellsAMissingFileFromAFailure() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/apt/",
        exchange -> {
          try (exchange) {
            String path = exchange.getRequestURI().getPath();
            boolean status = path.matches("/apt/\\d{3}");
            exchange.sendResponseHeaders(status ? Integer.parseInt(path.substring(5)) : 200, 0);
            exchange.getResponseBody().write(bytes(path));
          }
        });
    server.start();
    try {
      IndexFiles files =
          IndexFiles.at(
              "--published", "http://127.0.0.1:%d/apt/".formatted(server.getAddress().getPort()));

      try (InputStream in = files.open("a b/c+d%2e?#").orElseThrow()) {
        assertThat(in).hasContent("/apt/a b/c+d%2e?#");
      }
      assertThat(files.has("404")).isFalse();
      assertThat(files.has("403")).isFalse();
      assertThatThrownBy(() -> files.has("500"))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("cannot fetch 500");
      assertThatThrownBy(() -> files.has("401")).hasMessageContaining("USER:PASSWORD@");
      assertRefused(() -> files.has("../other"), "leaves");
    } finally {
      server.stop(0);
    }
  }
}
