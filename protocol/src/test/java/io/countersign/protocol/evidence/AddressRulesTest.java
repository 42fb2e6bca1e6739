package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests which parties may have the same address. */
class AddressRulesTest extends PeopleRingFixture {
  @Test
  void aUdpPartySharesItsAddressOnlyWithATcpParty() {
    take(add("vault", Role.DEVICE, "h:1").put(newParty("safe", Role.DEVICE, "h:2")));
    take(add("beat", Role.HEARTBEAT, "h:1").put(newParty("moon", Role.SATELLITE, "h:2")));

    refused("pulse would have the address of beat", add("pulse", Role.SATELLITE, "h:1"));
    refused("pulse would have the address of moon", add("pulse", Role.HEARTBEAT, "h:2"));
  }

  @Test
  void onlyAUdpAddressIsFreeAgainAfterARevocation() {
    take(add("vault", Role.DEVICE, "h:1").put(newParty("beat", Role.HEARTBEAT, "h:2")));
    take(change().revoke("vault").revoke("beat"));

    refused("the address of the revoked node vault", add("safe", Role.DEVICE, "h:1"));
    take(add("pulse", Role.HEARTBEAT, "h:2"));
    assertThat(party("pulse").address()).isEqualTo("h:2");
  }

  @Test
  void theRecordThatRevokesADeviceMayHandItsAddressToOneOther() {
    take(add("vault", Role.DEVICE, "h:1"));
    refused("safe would have the address of vault", add("safe", Role.DEVICE, "h:1"));
    refused("the revoked node vault", add("desk", Role.AGENTS, "h:1").revoke("vault"));
    refused(
        "would have the address of",
        add("safe", Role.DEVICE, "h:1").put(newParty("chest", Role.DEVICE, "h:1")).revoke("vault"));

    take(add("safe", Role.DEVICE, "h:1").revoke("vault"));
    take(add("chest", Role.DEVICE, "h:1").revoke("safe"));

    assertThat(party("chest").address()).isEqualTo("h:1");
  }

  private RingChange add(String name, Role role, String address) {
    return change().put(newParty(name, role, address));
  }
}
