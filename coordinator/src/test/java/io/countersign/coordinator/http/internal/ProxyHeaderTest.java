package io.countersign.coordinator.http.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.util.ByteString;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests both versions of the PROXY header, whole and in pieces. */
class ProxyHeaderTest {
  private static final ByteString TLS = ByteString.fromInts(0x16, 3, 1);

  private static ByteString binary(String hex) {
    return ByteString.fromArray(HexFormat.of().parseHex("0d0a0d0a000d0a515549540a" + hex));
  }

  private static ByteString text(String words) {
    return ByteString.fromString("PROXY " + words + "\r\n");
  }

  private static String client(ByteString bytes) throws IOException {
    for (int i = 0; i < bytes.size(); i++) {
      assertThat(ProxyHeader.parse(bytes.take(i))).isEmpty();
    }
    ProxyHeader header = ProxyHeader.parse(bytes.concat(TLS)).orElseThrow();
    assertThat(header.length()).isEqualTo(bytes.size());
    return header.client().map(InetAddress::getHostAddress).orElse("");
  }

  @Test
  void namesTheClient() throws IOException {
    assertThat(client(text("TCP4 192.0.2.1 192.0.2.2 1 443"))).isEqualTo("192.0.2.1");
    assertThat(client(text("TCP6 ::ffff:192.0.2.1 ::1 1 443"))).isEqualTo("192.0.2.1");
    assertThat(client(binary("2111000fc0000201c0000202000101bb040000"))).isEqualTo("192.0.2.1");
    assertThat(client(binary("2121002420010db8" + "00".repeat(32))))
        .isEqualTo("2001:db8:0:0:0:0:0:0");
    assertThat(client(text("UNKNOWN"))).isEmpty();
    assertThat(client(binary("20000000"))).isEmpty();
    assertThat(ProxyHeader.parse(TLS)).contains(ProxyHeader.NONE);
  }

  @Test
  void refusesMalformedHeaders() {
    for (ByteString bad :
        List.of(
            text(""),
            text("TCP4 localhost localhost 1 2"),
            text("x".repeat(110)),
            binary("21110000"),
            binary("2111ffff"),
            binary("31000000"))) {
      assertThatThrownBy(() -> ProxyHeader.parse(bad)).isInstanceOf(ProtocolException.class);
    }
  }
}
