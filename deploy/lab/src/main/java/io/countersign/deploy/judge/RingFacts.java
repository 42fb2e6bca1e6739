package io.countersign.deploy.judge;

import java.security.PublicKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The parts of the configuration record that the judge needs: parties, agents and the rules of the
 * document key.
 *
 * @param pin the hex SHA-256 of the record's payload
 * @param parties each party's identity key, by name
 * @param threshold the number of devices needed for a signature
 * @param quorums the number of approvals that each device needs
 */
record RingFacts(
    String pin,
    Map<String, PublicKey> parties,
    Map<String, Agent> agents,
    int threshold,
    Map<String, Integer> quorums) {
  /** Ends the message for a history that the judge would misjudge. */
  static final String LIMIT =
      "the judge knows only a ring with a single record of version 1, as 'drill chaos' creates it,"
          + " and so no people and no resharing. Check other rings with 'audit verify' and 'verify --evidence'";

  /** A card holder registered at one device. */
  record Agent(String name, String device, PublicKey card) {}

  /**
   * Parses a configuration record.
   *
   * @param record a compact JWS
   * @param key the name of the document key
   */
  static RingFacts of(String record, String key) {
    Fields payload = Fields.ofJws(record);
    if (payload.number("v") != 1) {
      throw new IllegalArgumentException(
          "the ring's record is of version " + payload.number("v") + ", but " + LIMIT);
    }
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
            .orElseThrow(
                () -> new IllegalArgumentException("the configuration record has no key " + key));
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

  /** Returns the names of a device's agents. */
  List<String> agentsOf(String device) {
    return agents.values().stream()
        .filter(one -> one.device().equals(device))
        .map(Agent::name)
        .toList();
  }
}
