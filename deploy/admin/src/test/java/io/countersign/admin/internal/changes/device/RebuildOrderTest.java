package io.countersign.admin.internal.changes.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.RebuildRequest;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RebuildOrderTest {
  @TempDir Path homes;
  private final TestRing made = TestRing.shared(2, 3);
  private final TestPeople people = new TestPeople(made);
  private final Ring ring = made.freshRing();

  private JoinRequest node(String name, String address) throws IOException {
    Newcomer node = Newcomer.of(Files.createTempDirectory(homes, name), name);
    node.create(Role.AGENTS, address, "", Instant.now());
    return node.request();
  }

  @BeforeEach
  void addNodes() throws IOException {
    people.take(
        ring,
        RingChange.of(ring)
            .put(node("desk", "fra:1").party())
            .put(node("porch", "fra:2").party())
            .put(node("vault", "ams:1").party()));
  }

  @Test
  void aRequestIsRecognisedWhereverMailWrapsIt() throws IOException {
    Path file =
        Files.writeString(
            homes.resolve("fra.rebuild"), "{\"v\":1,\"type\":\"countersign-\r\nrebuild\"");

    assertThat(RebuildRequest.isIn(file)).isTrue();
  }

  @Test
  void aRequestReplacesTheNodesOfOneHostOnly() throws IOException {
    JoinRequest desk = node("desk", "fra:1");
    RebuildOrder.requireOneHost(ring, List.of(desk, node("porch", "fra:2")));

    assertThatThrownBy(
            () -> RebuildOrder.requireOneHost(ring, List.of(desk, node("vault", "ams:1"))))
        .hasMessageContaining("different hosts");
    assertThatThrownBy(
            () -> RebuildOrder.requireOneHost(ring, List.of(desk, node("vault", "fra:2"))))
        .hasMessageContaining("vault replaces no node");
  }

  @Test
  void aConsolesAccountsEndWithItsNode() throws IOException {
    RingChange adding = people.add(RingChange.of(ring), "zoe", List.of("device-1"));
    people.take(
        ring,
        adding.policy(policy -> {
          String served =
              Enrolment.verified(policy.person("zoe").orElseThrow().enrolment())
                  .served("desk")
                  .sign(people.signer("zoe"));
          return policy
              .with(new AccessPolicy.Person("zoe", "", "", served))
              .delegations(none ->
                  new Delegations(
                      List.of(),
                      List.of(),
                      List.of(),
                      List.of(),
                      List.of(new Delegations.Served("zoe", "desk"))));
        }));
    RingChange change = RingChange.of(ring);

    assertThat(RebuildOrder.giveKeys(ring, change, node("porch", "fra:2"))).isEmpty();
    assertThat(RebuildOrder.giveKeys(ring, change, node("desk", "fra:1")))
        .singleElement()
        .asString()
        .startsWith("zoe is revoked");

    people.take(ring, change);
    assertThat(ring.agent("zoe").orElseThrow().revoked()).isTrue();
  }
}
