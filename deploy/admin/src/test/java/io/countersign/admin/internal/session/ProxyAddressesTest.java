package io.countersign.admin.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.ConnectionFile.Coordinator;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyAddressesTest {
  private static final ConnectionFile TWO = file(at("ams", "a:7443"), at("fra", "f:7443"));

  @ParameterizedTest
  @CsvSource({
    "sign.example.org, sign.example.org:443",
    "https://sign.example.org/, sign.example.org:443",
    "' ams = 192.0.2.1:8443 ', 192.0.2.1:8443",
    "[2001:db8::1], [2001:db8::1]:443"
  })
  void changesOnlyTheAddress(String typed, String address) {
    assertThat(ProxyAddresses.in(file(at("ams", "a:7443")), List.of(typed)))
        .isEqualTo(file(at("ams", address)));
  }

  @Test
  void leavesOutACoordinatorWithoutAProxy() {
    assertThat(ProxyAddresses.in(TWO, List.of("fra=p"))).isEqualTo(file(at("fra", "p:443")));
  }

  @ParameterizedTest
  @CsvSource({
    "p, 'ams, fra'",
    "lon=p, 'ams, fra'",
    "ams=p fra=p:443, its own",
    "ams=, HOST:PORT",
    "ams=p:70000, HOST:PORT",
    "ams=p/path, HOST:PORT",
    "ams=http://p, HOST:PORT",
    "ams=2001:db8::1, brackets"
  })
  void refusesWithAdvice(String typed, String advice) {
    assertThatThrownBy(() -> ProxyAddresses.in(TWO, List.of(typed.split(" "))))
        .isInstanceOf(AdminException.class)
        .hasMessageContaining(advice);
  }

  private static Coordinator at(String name, String address) {
    Octets key = Octets.of(name.getBytes(StandardCharsets.UTF_8)).sha256();
    return new Coordinator(name, Endpoint.parse(address), key);
  }

  private static ConnectionFile file(Coordinator... all) {
    Octets hash = Octets.EMPTY.sha256();
    return new ConnectionFile("ring", hash, 1, hash.sha256(), List.of(all), Optional.empty());
  }
}
