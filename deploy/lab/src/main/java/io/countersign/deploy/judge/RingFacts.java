package io.countersign.deploy.judge;

import java.security.PublicKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parts of the configuration after one record that the judge needs.
 *
 * @param hash the hex SHA-256 of the record's payload
 * @param parties each party's identity key, by name
 * @param coordinators the parties that may request automatic records
 * @param agents the registrations that are not revoked
 * @param restores the approved restores, each as its party, a colon and its id
 * @param roles the holders of each role
 * @param revoked the names of revoked parties and approvers, and the ids of revoked delegations
 * @param orders the pending resharings, by key
 */
record RingFacts(
    String hash,
    Map<String, PublicKey> parties,
    Set<String> coordinators,
    List<Agent> agents,
    Map<String, Key> keys,
    Set<String> restores,
    Map<String, List<String>> roles,
    Set<String> revoked,
    Map<String, Order> orders) {
  static final String ADMIN_KEY = "swa";

  /** A card holder registered at one device. */
  record Agent(String name, String device, PublicKey card, List<String> keys) {}

  /**
   * The rules of one key.
   *
   * @param quorums the number of approvals that each holder needs
   * @param publicKeys the public key of each of its sharings
   * @param acknowledged the number of devices that signed for their shares of this epoch
   */
  record Key(
      int threshold,
      Map<String, Integer> quorums,
      Set<PublicKey> publicKeys,
      long epoch,
      long acknowledged) {}

  /** What a resharing is to make of a key. */
  record Order(int threshold, Map<String, Integer> quorums, Map<String, List<String>> approvers) {}

  /** Extracts the facts from a configuration's lists, which {@link RecordChain} names. */
  static RingFacts of(String hash, Map<String, List<JsonFields>> lists) {
    Map<String, PublicKey> parties = new LinkedHashMap<>();
    List<JsonFields> entries = lists.getOrDefault("parties", List.of());
    entries.forEach(
        party -> parties.put(party.text("name"), Crypto.key("EC", party.text("identity"))));
    List<Agent> agents = new ArrayList<>();
    for (JsonFields agent : lists.getOrDefault("agents", List.of())) {
      if (!agent.flag("revoked")) {
        PublicKey card = Crypto.key("RSA", agent.text("userKey"));
        agents.add(new Agent(agent.text("name"), agent.text("device"), card, agent.texts("keys")));
      }
    }
    return new RingFacts(
        hash,
        parties,
        entries.stream()
            .filter(party -> party.text("role").equals("coordinator"))
            .map(party -> party.text("name"))
            .collect(Collectors.toSet()),
        agents,
        keys(lists),
        lists.getOrDefault("restores", List.of()).stream()
            .map(restore -> restore.text("party") + ":" + restore.text("id"))
            .collect(Collectors.toSet()),
        lists.getOrDefault("roles", List.of()).stream()
            .collect(Collectors.toMap(role -> role.text("name"), role -> role.texts("holders"))),
        revoked(lists),
        lists.getOrDefault("orders", List.of()).stream()
            .collect(Collectors.toMap(order -> order.text("key"), RingFacts::order)));
  }

  private static Set<String> revoked(Map<String, List<JsonFields>> lists) {
    Set<String> all = new TreeSet<>();
    Stream.of("parties", "agents")
        .flatMap(list -> lists.getOrDefault(list, List.of()).stream())
        .filter(entry -> entry.flag("revoked"))
        .forEach(entry -> all.add(entry.text("name")));
    lists.getOrDefault("ended", List.of()).forEach(id -> all.add(id.text("value")));
    return all;
  }

  private static Order order(JsonFields order) {
    List<JsonFields> holders = order.objects("devices");
    return new Order(
        (int) order.number("threshold"),
        holders.stream()
            .collect(
                Collectors.toMap(one -> one.text("device"), one -> (int) one.number("quorum"))),
        holders.stream()
            .collect(Collectors.toMap(one -> one.text("device"), one -> one.texts("approvers"))));
  }

  private static Map<String, Key> keys(Map<String, List<JsonFields>> lists) {
    Map<String, Key> keys = new LinkedHashMap<>();
    for (JsonFields entry : lists.getOrDefault("keys", List.of())) {
      JsonFields rules = JsonFields.ofJws(entry.text("record"));
      Map<String, Integer> quorums = new LinkedHashMap<>(rules.numbers("quorums"));
      lists.getOrDefault("settings", List.of()).stream()
          .filter(settings -> settings.text("name").equals(rules.text("name")))
          .forEach(settings -> quorums.putAll(settings.numbers("quorums")));
      Set<PublicKey> publicKeys =
          entry.objects("families").stream()
              .map(family ->
                  family.textOr("family").equals("frost")
                      ? Crypto.key("Ed25519", "302a300506032b6570032100" + family.text("modulus"))
                      : Crypto.rsa(family.text("modulus"), family.number("publicExponent")))
              .collect(Collectors.toSet());
      long epoch = entry.objects("families").get(0).number("epoch");
      long acknowledged = entry.texts("holders").stream().filter(one -> !one.isEmpty()).count();
      keys.put(
          rules.text("name"),
          new Key((int) rules.number("threshold"), quorums, publicKeys, epoch, acknowledged));
    }
    return keys;
  }

  Key key(String name) {
    Key key = keys.get(name);
    if (key == null) {
      throw new IllegalArgumentException("the configuration record has no key " + name);
    }
    return key;
  }

  /** Returns true if the current card of an unrevoked approver signed a compact JWS. */
  boolean isSignedBy(String name, String jws) {
    return agents.stream()
        .filter(agent -> agent.name().equals(name))
        .limit(1)
        .anyMatch(agent -> Crypto.isSigned(agent.card(), jws));
  }

  /** Returns the agents who may approve for a key at a device. */
  List<Agent> agentsOf(String device, String key) {
    return agents.stream()
        .filter(agent -> agent.device().equals(device) && agent.keys().contains(key))
        .toList();
  }
}
