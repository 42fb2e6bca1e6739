package io.countersign.protocol.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.testing.TestParty;
import io.countersign.protocol.testing.TestRing;
import java.security.cert.CertificateEncodingException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplacedKeysTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String NODE = "agents-1";
  private static final WireMessage MESSAGE = new DeviceProtocol.NextRecord("text");
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final Clock CLOCK = Clock.fixed(NOW, ZoneOffset.UTC);

  private final Ring ring = MADE.freshRing();

  private TestParty replace() throws CertificateEncodingException {
    return TestParty.put(MADE, ring, NODE, Role.AGENTS, ring.party(NODE).orElseThrow().address());
  }

  private EnvelopeSealer sealer(String party) {
    return new EnvelopeSealer(
        party, ring, MADE.identity(party)::sign, MADE.agreement(party), CLOCK, new Random(1));
  }

  @Test
  void aSessionOfTheFormerKeyEnds() throws CertificateEncodingException {
    EnvelopeSealer former = sealer(NODE);
    EnvelopeOpener opener =
        new EnvelopeOpener(
            TestRing.COORDINATOR,
            ring,
            Set.of(Role.AGENTS),
            MADE.agreement(TestRing.COORDINATOR),
            CLOCK);
    assertThat(opener.open(former.seal(TestRing.COORDINATOR, MESSAGE)).from()).isEqualTo(NODE);
    replace();
    assertThatThrownBy(() -> opener.open(former.seal(TestRing.COORDINATOR, MESSAGE)))
        .hasMessageContaining("former key");
  }

  @Test
  void aSenderEncryptsToTheNewKeyAtOnce() throws CertificateEncodingException {
    EnvelopeSealer sealer = sealer(TestRing.COORDINATOR);
    sealer.seal(NODE, MESSAGE);
    EnvelopeOpener opener =
        new EnvelopeOpener(NODE, ring, Set.of(Role.COORDINATOR), replace().agreement(), CLOCK);
    assertThat(opener.open(sealer.seal(NODE, MESSAGE)).message()).isEqualTo(MESSAGE);
  }

  @Test
  void aNewLogIsNoRollbackAndAFormerHeadNoForgery() throws CertificateEncodingException {
    HeadStatement former = head(MADE.identity(NODE), 90);
    HeadWitness witness =
        HeadWitness.NONE
            .take(List.of(former), ring, "device-1", NOW, Duration.ofHours(1))
            .witness();
    HeadStatement fresh = head(replace().identity(), 2);

    HeadWitness.Taken taken =
        witness.take(List.of(former, fresh), ring, "device-1", NOW, Duration.ofHours(1));

    assertThat(taken.wrong()).isEmpty();
    assertThat(taken.findings())
        .extracting(finding -> finding.entry().kind())
        .containsExactly("witness");
    assertThat(taken.witness().latest()).containsExactly(fresh);
  }

  private static HeadStatement head(IdentitySigner key, long n) {
    return HeadStatement.sign(
        new NodeIdentity(NODE, key.publicKey().serial()),
        new LogHead(n, "aa".repeat(32)),
        key::sign);
  }
}
