package io.countersign.agent.page;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.OwnHand;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentCall;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Inputs for both the nodes' code and the console's page. RS256 is deterministic, so the page must
 * sign the very same texts, or fail the same check.
 *
 * @param histories positions in {@code records}, from record 0; the last may be invalid
 * @param cards private keys that protect nothing, in PKCS#8
 * @param decisions made in the history {@link #PEOPLE}, and some again in {@link #STATING} with
 *     each {@link Seen}
 */
record PageVectors(
    long now,
    List<String> records,
    Map<String, List<Integer>> histories,
    Map<String, Octets> cards,
    Map<String, Decision> decisions) {
  static final String PEOPLE = "people";
  static final String STATING = "people at version 6";
  private static final List<String> RESTATED =
      List.of("a document", "a note", "a chain", "a chain that states what was seen");

  /**
   * @param content empty if only the digest is sent
   * @param act {@code approve}, which repeats the request's note as its comment, or that of a
   *     {@link Dissent}
   */
  record Decision(
      String person,
      String act,
      String id,
      String request,
      Octets content,
      Map<String, List<String>> chains) {}

  /** The inputs, and this build's results by the name of each history and decision. */
  record Frozen(PageVectors inputs, Map<String, Object> expected) {}

  private record Summary(
      String hash,
      int version,
      List<String> parties,
      List<String> agents,
      List<String> keys,
      List<AccessPolicy.Key> settings,
      AccessPolicy policy) {}

  Frozen judged() {
    Map<String, Object> results = new TreeMap<>();
    histories.forEach((name, one) -> results.put(name, orCheck(() -> summary(ring(one)))));
    Ring ring = ring(Objects.requireNonNull(histories.get(PEOPLE)));
    decisions.forEach(
        (name, one) -> results.put(name, orCheck(() -> signed(ring, one, Seen.MATCHED))));
    Ring stating = ring(Objects.requireNonNull(histories.get(STATING)));
    for (Seen seen : Seen.values()) {
      for (String name : RESTATED) {
        Decision one = Objects.requireNonNull(decisions.get(name));
        results.put(name + ", " + seen.label(), signed(stating, one, seen));
      }
    }
    String zeros = "0".repeat(32);
    ApproverCard ada = card(ring, "ada");
    results.put(
        "call",
        new AgentCall(
                1,
                ring.genesis().hex(),
                "coordinator-1",
                "ada",
                zeros,
                zeros,
                "GET",
                "/v1/inbox",
                "")
            .sign(ada.serial(), ada::sign));
    SignedRequest asked =
        SignedRequest.verified(Objects.requireNonNull(decisions.get("a document")).request(), ring);
    Statement said =
        Statement.of("ada", Statement.APPROVE, "bo", "", asked, Instant.ofEpochSecond(now))
            .withComment("Built again");
    results.put(
        "statements",
        List.of(
            said.sign(ada.serial(), ada::sign),
            said.withSeen(Seen.SHOWN).sign(ada.serial(), ada::sign)));
    return new Frozen(this, results);
  }

  private static Object orCheck(Supplier<Object> result) {
    try {
      return result.get();
    } catch (EvidenceException e) {
      return e.check();
    }
  }

  private Ring ring(List<Integer> history) {
    List<String> texts = history.stream().map(records::get).toList();
    Octets pin = Jws.parse(texts.get(0), RingRecord.TYPE, Jws.MAX_CHARS).payloadSha256();
    Ring ring = Ring.pinned(texts.get(0), pin);
    texts.stream().skip(1).forEach(text -> ring.take(ring.next(text)));
    return ring;
  }

  private static Summary summary(Ring ring) {
    List<String> agents = new ArrayList<>();
    for (RingRecord.AgentEntry entry : ring.record().agents()) {
      Ring.Agent at = ring.agent(entry.name(), entry.device()).orElseThrow();
      agents.add("%s %s %s %s".formatted(at.name(), at.device(), at.serial(), ring.revokes(at)));
    }
    return new Summary(
        ring.hash().hex(),
        ring.formatVersion(),
        ring.parties().stream().map(p -> p.name() + " " + p.serial() + " " + p.revoked()).toList(),
        agents,
        ring.keys().stream()
            .map(k -> k.name() + " " + k.modulus().toString(16) + " " + k.families().size())
            .toList(),
        ring.keys().stream().map(key -> ring.settings(key.name())).toList(),
        ring.policy());
  }

  private List<String> signed(Ring ring, Decision one, Seen seen) {
    InstantSource clock = InstantSource.fixed(Instant.ofEpochSecond(now));
    OwnHand hand = new OwnHand(ring, card(ring, one.person()), clock);
    Octets id = Octets.ofHex(one.id());
    if (!one.act().equals("approve")) {
      return List.of(hand.dissent(id, one.request(), one.act(), "falsche Größe").jws().text());
    }
    Octets content = one.content().length() == 0 ? null : one.content();
    String comment = SignedRequest.verified(one.request(), ring).request().note();
    return hand
        .approveAll(id, one.request(), content, one.chains(), Duration.ofMinutes(10), comment, seen)
        .stream()
        .map(approval -> approval.jws().text())
        .toList();
  }

  private ApproverCard card(Ring ring, String name) {
    return new FrozenCard(
        name, ring.agent(name).orElseThrow().userKey(), Objects.requireNonNull(cards.get(name)));
  }

  record FrozenCard(String name, RSAPublicKey publicKey, Octets pkcs8) implements ApproverCard {
    @Override
    public byte[] sign(byte[] message) {
      try {
        PrivateKey key =
            KeyFactory.getInstance("RSA")
                .generatePrivate(new PKCS8EncodedKeySpec(pkcs8.toByteArray()));
        Signature rs256 = Signature.getInstance("SHA256withRSA");
        rs256.initSign(key);
        rs256.update(message);
        return rs256.sign();
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void close() {}
  }
}
