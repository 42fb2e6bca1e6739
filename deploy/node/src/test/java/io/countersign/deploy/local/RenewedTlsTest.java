package io.countersign.deploy.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.KeyFiles;
import io.countersign.deploy.local.internal.PartyKeys;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the host names in a party's renewed certificate. */
class RenewedTlsTest {
  @Test
  void keepsTheHostsOfTheFirstCertificate(@TempDir Path keys) throws Exception {
    Instant now = Instant.parse("2026-01-01T00:00:00Z");
    Duration day = Duration.ofDays(1);
    List<String> hosts = List.of("127.0.0.1", "[::1]", "sign.example.org");
    PartyKeys.create("coordinator", hosts, keys, now, day, new SecureRandom());
    KeyFiles.Tls files = new KeyFiles.Tls(keys.resolve("tls.p12"), keys.resolve("tls.passphrase"));
    NodeKeys.Sources party =
        new NodeKeys.Sources(
            "ring",
            "coordinator",
            keys.resolve("record"),
            Octets.EMPTY,
            keys.resolve("identity.pem"),
            null,
            files);

    X509Certificate next = RenewedTls.make(party, now, day);

    assertThat(next.getSubjectAlternativeNames())
        .hasSize(5)
        .filteredOn(name -> !String.valueOf(name.get(1)).startsWith("urn:countersign:key-proof:"))
        .containsExactly(
            List.of(2, "coordinator"),
            List.of(7, "127.0.0.1"),
            List.of(7, "0:0:0:0:0:0:0:1"),
            List.of(2, "sign.example.org"));
  }
}
