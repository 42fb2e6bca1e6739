package io.countersign.deploy.simulate.internal.site;

import io.countersign.deploy.simulate.internal.runtime.Trace;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Hop;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import io.countersign.protocol.wire.WireMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks each node's outgoing messages against what it has received and logged. It relies only on
 * observed traffic and shares no validation code with the nodes.
 *
 * <ul>
 *   <li>A vote needs a quorum of the device's distinct agents, a result needs all signers' votes,
 *       and a serial hop needs genuine earlier hops (I2).
 *   <li>No action precedes its durable log entry (I7).
 *   <li>No node gives two different answers to the same question (I6).
 *   <li>Coordinators never release two different signatures for one request (I6).
 * </ul>
 */
public final class ActionChecker {
  private static final Set<String> ACTS =
      Set.of(
          "vote",
          "release",
          "hop-answer",
          "proof",
          "approval",
          "request-accepted",
          "attempt-planned",
          "signature-released");

  private final Trace trace;
  private final List<Ring> rings = new ArrayList<>();
  private final String coordinator;
  private final boolean countsApprovals;

  /** One key {@code node kind request attempt-or-agent} for each durable log entry. */
  private final Set<String> recorded = new HashSet<>();

  private final Map<String, String> said = new HashMap<>();

  /** The hash of the signature that was logged as handed out, by request id. */
  private final Map<String, String> handedOut = new HashMap<>();

  /** Maps each approval issued by a card to {@code request device agent}. */
  private final Map<String, String> approvals = new HashMap<>();

  /** The document of each request, by request id. */
  private final Map<Octets, Octets> documents = new HashMap<>();

  /** One key {@code node request agent} for each agent that was sent the genuine document. */
  private final Set<String> shown = new HashSet<>();

  private final Map<String, Map<Integer, Octets>> votes = new HashMap<>();
  private final Map<String, Map<Integer, Octets>> hops = new HashMap<>();

  /** Maps {@code device header} to the signer set of a plan that the device may vote for. */
  private final Map<String, List<Integer>> agreed = new HashMap<>();

  private final Set<String> mayHandOut = new HashSet<>();
  private final Set<String> mayHop = new HashSet<>();

  /** The requests for automatic records, which alone need no approvals. */
  private final Set<Octets> automatic = new HashSet<>();

  /**
   * @param coordinator name of the honest coordinator
   * @param countsApprovals false if a {@link QuorumWatch} judges the quorums
   */
  ActionChecker(Trace trace, Ring ring, String coordinator, boolean countsApprovals) {
    this.countsApprovals = countsApprovals;
    this.trace = trace;
    rings.add(ring);
    this.coordinator = coordinator;
  }

  /** Notes the document of a client's request. */
  void asks(Octets request, Octets document) {
    documents.put(request, document);
  }

  /** Notes a request whose document is a valid automatic record. */
  public void asksAutomatically(Octets request, Octets document) {
    asks(request, document);
    automatic.add(request);
  }

  /** Notes the quorums of the epochs that a later configuration record starts. */
  public void learn(Ring later) {
    rings.add(later);
  }

  /** Forgets a node's earlier answers, which it lost when it was restored from a backup. */
  void forget(String node) {
    said.keySet().removeIf(key -> key.startsWith(node + " "));
  }

  private boolean isDocument(@Nullable Octets content, Octets request) {
    Octets document = documents.get(request);
    return content != null && document != null && document.equals(content);
  }

  void logged(String node, String line) {
    int kind = line.indexOf("\"kind\":\"") + 8;
    if (!ACTS.contains(line.substring(kind, line.indexOf('"', kind)))) {
      return;
    }
    LogRecord record = LogRecord.ofLine(line);
    if (record.kind().equals("signature-released")) {
      String signature = record.text("signature");
      if (!handedOut
          .computeIfAbsent(record.request().orElseThrow(), _ -> signature)
          .equals(signature)) {
        trace.broken("I6", node, "releases two different signatures");
      }
    }
    String which =
        record.has("attempt")
            ? String.valueOf(record.number("attempt"))
            : record.has("agent") ? record.text("agent") : "";
    recorded.add(
        String.join(" ", node, record.kind(), record.request().orElseThrow(), which).strip());
  }

  void arrives(String node, WireMessage message) {
    if (message instanceof AgentProtocol.AskApproval m) {
      if (isDocument(m.content(), m.request())) {
        shown.add(String.join(" ", node, m.request().hex(), m.agent()));
      }
    } else if (message instanceof DeviceProtocol.Prepare m) {
      prepared(node, m);
    } else if (message instanceof DeviceProtocol.PrepareUse m) {
      prepared(node, m.prepare());
    } else if (message instanceof DeviceProtocol.SignPartially m) {
      if (hasVotes(node, m.header(), m.votes())) {
        mayHandOut.add(node + " " + m.header().hex());
      }
    } else if (message instanceof DeviceProtocol.SignHop m
        && hasVotes(node, m.header(), m.votes())
        && m.earlier().stream().allMatch(hop -> isReal(hop, m.header()))) {
      mayHop.add(node + " " + m.header().hex());
    }
  }

  private void prepared(String device, DeviceProtocol.Prepare message) {
    String own = message.request().hex() + " " + device + " ";
    Set<String> people =
        message.approvals().stream()
            .map(jws -> approvals.getOrDefault(jws, ""))
            .filter(approval -> approval.startsWith(own))
            .collect(Collectors.toSet());
    if ((!countsApprovals
            || automatic.contains(message.request())
            || people.size() >= quorum(device, message.plan()))
        && isDocument(message.content(), message.request())) {
      agreed.put(device + " " + message.header().hex(), message.plan().signers());
    }
  }

  /**
   * Returns the device's quorum for the plan's key, or an unreachable number if it lacks that key
   * or epoch.
   */
  private int quorum(String device, DeviceProtocol.Plan plan) {
    return rings.stream()
        .flatMap(ring -> ring.keysOf(device).stream())
        .filter(key ->
            key.families().values().stream()
                .anyMatch(
                    r -> r.keyId().octets().equals(plan.keyId()) && r.epoch() == plan.epoch()))
        .findFirst()
        .map(key -> key.record().quorums().getOrDefault(device, Integer.MAX_VALUE))
        .orElse(Integer.MAX_VALUE);
  }

  private boolean hasVotes(String device, Octets header, List<Vote> shown) {
    Map<Integer, Octets> real = votes.getOrDefault(header.hex(), Map.of());
    return agreed.getOrDefault(device + " " + header.hex(), List.of(0)).stream()
        .allMatch(i -> real.containsKey(i) && shown.contains(new Vote(i, real.get(i))));
  }

  private boolean isReal(Hop hop, Octets header) {
    Octets made = hops.getOrDefault(header.hex(), Map.of()).get(hop.device());
    return made != null && made.equals(hop.y());
  }

  void left(String node, WireMessage message) {
    if (message instanceof AgentProtocol.Approved m) {
      approvals.put(m.approval(), m.request().hex() + " " + m.device() + " " + m.agent());
      String own = String.join(" ", node, m.request().hex(), m.agent());
      require(shown.contains(own), node, "approves for " + m.agent(), "the document");
      requireRecord(node, "approval", m.request(), m.agent());
      say(node, m.request(), m.agent() + " approves", m.approval());
    } else if (message instanceof AgentProtocol.AskApproval m && node.equals(coordinator)) {
      requireRecord(node, "request-accepted", m.request(), "");
    } else if (message instanceof DeviceProtocol.Prepare m && node.equals(coordinator)) {
      requireRecord(node, "attempt-planned", m.request(), String.valueOf(m.plan().attempt()));
    } else if (message instanceof DeviceProtocol.PrepareUse m) {
      left(node, m.prepare());
    } else if (message instanceof DeviceProtocol.Act m) {
      act(node, m);
    }
  }

  private void act(String device, DeviceProtocol.Act act) {
    String attempt = String.valueOf(act.attempt());
    String about = "attempt " + attempt + " ";
    if (act instanceof DeviceProtocol.Voted m) {
      require(agreed.containsKey(device + " " + m.header().hex()), device, "votes", "its quorum");
      requireRecord(device, "vote", m.request(), attempt);
      say(device, m.request(), about + "H", m.header().hex());
      votes.computeIfAbsent(m.header().hex(), h -> new HashMap<>()).put(m.device(), m.signature());
    } else if (act instanceof DeviceProtocol.PartiallySigned m) {
      requireAgreed(device, m.header(), mayHandOut);
      requireRecord(device, "release", m.request(), attempt);
      say(device, m.request(), about + "H", m.header().hex());
      say(device, m.request(), about + "partial signature", m.y().hex());
    } else if (act instanceof DeviceProtocol.HopSigned m) {
      requireAgreed(device, m.header(), mayHop);
      requireRecord(device, "hop-answer", m.request(), attempt);
      say(device, m.request(), about + "H", m.header().hex());
      say(device, m.request(), about + "hop", m.hop().y().hex() + " " + m.hop().proof().hex());
      hops.computeIfAbsent(m.header().hex(), h -> new HashMap<>())
          .put(m.hop().device(), m.hop().y());
    } else if (act instanceof DeviceProtocol.Proved m) {
      requireRecord(device, "proof", m.request(), attempt);
      say(device, m.request(), about + "proof", m.proof().hex());
    }
  }

  private void requireAgreed(String device, Octets header, Set<String> shown) {
    String own = device + " " + header.hex();
    require(agreed.containsKey(own), device, "releases a result", "its quorum");
    require(
        shown.contains(own),
        device,
        "releases a result",
        "the genuine votes and hops of all signers");
  }

  private void require(boolean holds, String node, String does, String without) {
    if (!holds) {
      trace.broken("I2", node, does + " without " + without);
    }
  }

  private void requireRecord(String node, String kind, Octets request, String which) {
    if (!recorded.contains(String.join(" ", node, kind, request.hex(), which).strip())) {
      trace.broken("I7", node, "acts before its log entry '" + kind + "' is durable");
    }
  }

  private void say(String node, Octets request, String what, String value) {
    String before = said.putIfAbsent(node + " " + request.hex() + " " + what, value);
    if (before != null && !before.equals(value)) {
      trace.broken("I6", node, "gives two different answers: " + what);
    }
  }
}
