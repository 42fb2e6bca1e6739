package io.countersign.admin.internal.meeting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.assessment.internal.LaptopRecords;
import io.countersign.deploy.tls.SelfSigned;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.web.internal.WebListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bo's laptop greets Ada's, on loopback. */
class GreetingLinkIT {
  private static final Laptop ADA = Laptop.of("ada");
  private static final Laptop BO = Laptop.of("bo");
  private static final String PASSPHRASE = "of a test";
  private static final LaptopRecords RECORDS = new LaptopRecords();

  @TempDir private static Path folder;
  private static Ring ring;
  private static TlsKeys adasKeys;
  private static TlsKeys bosKeys;
  private static TlsKeys devicesKeys;

  private final List<GreetingLink.Received> heard = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void pinCertificates() throws IOException {
    ring = RECORDS.founded();
    adasKeys = pinNewKeys(ADA.requester());
    bosKeys = pinNewKeys(BO.requester());
    devicesKeys = pinNewKeys(BO.name());
  }

  private static TlsKeys pinNewKeys(String party) throws IOException {
    SelfSigned made =
        SelfSigned.create(
            party, PASSPHRASE.toCharArray(), Instant.now().minusSeconds(60), Duration.ofDays(1));
    ring =
        RECORDS.change(
            ring,
            "renew " + party,
            was -> RingChange.of(was).renew(party, made.certificate(), /* keepFormer= */ false));
    return TlsKeys.read(
        Files.write(folder.resolve(party + ".p12"), made.keystore().toByteArray()),
        Files.writeString(folder.resolve("passphrase"), PASSPHRASE));
  }

  private static Greeting greeting(Greeting.Stage stage) {
    return new Greeting(stage, 1, 1, Map.of(), List.of(), List.of(), Map.of());
  }

  private GreetingLink.Received greet(TlsKeys caller, Ring knownToAda) throws Exception {
    try (WebListener ada =
        new GreetingLink(adasKeys, knownToAda, Clock.systemUTC())
            .listen(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                call -> {
                  heard.add(call);
                  return greeting(Greeting.Stage.OPEN);
                })) {
      return new GreetingLink(caller, ring, Clock.systemUTC())
          .greet(ada.address(), greeting(Greeting.Stage.GATHERING));
    }
  }

  @Test
  void eachEndLearnsTheOthersLaptopFromItsCertificate() throws Exception {
    assertThat(greet(bosKeys, ring))
        .isEqualTo(new GreetingLink.Received(ADA, "127.0.0.1", greeting(Greeting.Stage.OPEN)));
    assertThat(heard)
        .containsExactly(
            new GreetingLink.Received(BO, "127.0.0.1", greeting(Greeting.Stage.GATHERING)));
  }

  @Test
  void aLaptopWhoseRequesterIsRevokedIsNotHeard() {
    Ring revoked = RECORDS.change(ring, "revoke", was -> RingChange.of(was).revoke(BO.requester()));

    assertThatThrownBy(() -> greet(bosKeys, revoked)).isInstanceOf(IOException.class);
    assertThat(heard).isEmpty();
  }

  @Test
  void aPartyThatIsNoRequesterIsNotHeard() {
    assertThatThrownBy(() -> greet(devicesKeys, ring)).isInstanceOf(IOException.class);
    assertThat(heard).isEmpty();
  }
}
