package io.countersign.deploy.doctor.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.join.Installation;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.admin.internal.changes.party.JoiningDevice;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.assessment.internal.Finding;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.SoftToken;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenCheckIT {
  @TempDir private Path home;
  @TempDir private Path hsm;

  private RingFolder join(SoftToken token) throws IOException {
    TestRing made = TestRing.of(2, 3);
    Ring ring = made.freshRing();
    JoiningDevice joining =
        new JoiningDevice(
            home,
            "fra",
            "127.0.0.1:7100",
            "",
            "",
            new FirstToken(Optional.of(token.choice()), Listener.SILENT));
    joining.request(Optional.empty());
    assertThat(ProtectedFiles.isEncrypted(joining.device().keys().resolve("identity.pem")))
        .isTrue();
    RingChange change = RingChange.of(ring);
    change.put(joining.device().request().party());
    Welcome welcome =
        new Welcome(
            1,
            Welcome.TYPE,
            List.of(made.text(), new TestPeople(made).take(ring, change)),
            Map.of(),
            Map.of());
    Path file = Files.write(home.resolve("fra.welcome"), welcome.encoded().toByteArray());
    new Installation(file, ring.genesis().hex(), Map.of(), NodeSettings.NONE)
        .applyTo(home, Listener.SILENT);
    return RingFolder.of(home, ring.name());
  }

  @Test
  void aDeviceThatJoinedWithATokenGetsOneFindingWithoutIt() throws Exception {
    SoftToken token = SoftToken.in(hsm);
    RingFolder ring = join(token);
    Clock clock = Clock.fixed(Instant.now(), ZoneOffset.UTC);
    for (String name :
        List.of("identity.pem", "agreement.pem", "tls.passphrase", "shares.passphrase")) {
      assertThat(ProtectedFiles.isEncrypted(ring.node("fra").keys().resolve(name)))
          .as(name)
          .isTrue();
    }
    assertThat(TokenCheck.of(ring, false, clock)).isEmpty();

    Path node = ring.node("fra").path();
    assertThat(TokenCheck.files(node)).map(Diagnosis::verdict).contains(Diagnosis.Verdict.GOOD);
    Files.writeString(node.resolve("keys/bot.pin"), "plain");
    assertThat(TokenCheck.files(node)).map(Diagnosis::verdict).contains(Diagnosis.Verdict.WRONG);

    token.withdraw();
    Examination found = Examination.of(ring, clock);
    assertThat(found.hosted()).extracting(Finding::cause).containsExactly("token-absent");
    assertThat(found.verdict(found.hosted().get(0))).isEqualTo(Diagnosis.Verdict.WRONG);

    SoftToken.in(hsm);
    assertThat(TokenCheck.of(ring, true, clock).values())
        .map(Finding::cause)
        .contains("token-replaced");
  }
}
