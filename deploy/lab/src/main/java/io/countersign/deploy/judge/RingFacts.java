package io.countersign.deploy.judge;

import java.security.PublicKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the ring's record says: who its parties and people are, and what its key for documents asks.
 *
 * @param pin SHA-256 of the record's payload, hex
 * @param parties name to identity key
 * @param threshold devices needed for a signature
 * @param quorums device to agents needed there
 */
record RingFacts(
    String pin,
    Map<String, PublicKey> parties,
    Map<String, Agent> agents,
    int threshold,
    Map<String, Integer> quorums) {
  /** Somebody with a card, registered at one device. */
  record Agent(String name, String device, PublicKey card) {}

  /**
   * @param record a compact JWS
   * @param key name of the key for documents
   */
  static RingFacts of(String record, String key) {
    Fields payload = Fields.ofJws(record);
    Map<String, PublicKey> parties = new LinkedHashMap<>();
    for (Fields party : payload.objects("parties")) {
      parties.put(party.text("name"), Crypto.key("EC", party.text("identity")));
    }
    Map<String, Agent> agents = new LinkedHashMap<>();
    for (Fields agent : payload.objects("agents")) {
      String name = agent.text("name");
      PublicKey card = Crypto.key("RSA", agent.text("userKey"));
      agents.put(name, new Agent(name, agent.text("device"), card));
    }
    Fields rules =
        payload.objects("keys").stream()
            .map(entry -> Fields.ofJws(entry.text("record")))
            .filter(found -> found.text("name").equals(key))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException("the record has no key " + key));
    Map<String, Integer> quorums = new LinkedHashMap<>();
    Fields needed = rules.object("quorums");
    needed.all().keySet().forEach(one -> quorums.put(one, (int) needed.number(one)));
    return new RingFacts(
        Crypto.sha256(Fields.payload(record)),
        parties,
        agents,
        (int) rules.number("threshold"),
        quorums);
  }

  Optional<Agent> agent(String name) {
    return Optional.ofNullable(agents.get(name));
  }

  int quorum(String device) {
    return quorums.getOrDefault(device, Integer.MAX_VALUE);
  }

  /** Names of the agents of a device. */
  List<String> agentsOf(String device) {
    return agents.values().stream()
        .filter(one -> one.device().equals(device))
        .map(Agent::name)
        .toList();
  }
}
