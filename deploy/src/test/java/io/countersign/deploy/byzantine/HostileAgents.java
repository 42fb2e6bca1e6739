package io.countersign.deploy.byzantine;

import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.AgentProtocol.Approved;
import io.countersign.protocol.wire.AgentProtocol.AskApproval;
import io.countersign.protocol.wire.Refusal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;

/** The approvers' nodes for one request, in which some agents cheat. */
final class HostileAgents {
  /** The ways in which an agent misbehaves. */
  enum Way {
    /** Sends its own approval signed with a card that is not its own. */
    INVENTED,
    OTHER_DEVICE,
    OTHER_DIGEST,
    OTHER_REQUEST,
    /** Approves a second time in a colleague's name. */
    TWICE,
    /** Both approves and finally refuses. */
    CONTRADICTION,
    /** Sends an approval that expires within the second. */
    FLEETING,
    /** Dates its approval as far ahead as the allowed clock skew. */
    AHEAD
  }

  private final Stage stage;
  private final SignedRequest request;
  private final SignedRequest another;
  private final Map<String, Way> ways;
  private final Random random;
  private final Map<String, List<String>> told = new HashMap<>();

  /**
   * Creates the nodes.
   *
   * @param another a different request of the same ring
   * @param ways the misbehaviour of each cheating agent; the others are honest
   */
  HostileAgents(
      Stage stage,
      SignedRequest request,
      SignedRequest another,
      Map<String, Way> ways,
      Random random) {
    this.stage = stage;
    this.request = request;
    this.another = another;
    this.ways = Map.copyOf(ways);
    this.random = random;
  }

  /** Returns the number of a device's agents that really approve this request. */
  long willing(String device) {
    return lasting(device) + count(device, way -> way == Way.FLEETING);
  }

  /** Returns the number of those whose approval does not expire at once. */
  long lasting(String device) {
    Set<Way> honestly = Set.of(Way.TWICE, Way.CONTRADICTION, Way.AHEAD);
    return count(device, way -> way == null || honestly.contains(way));
  }

  private long count(String device, Predicate<Way> which) {
    return stage.ring().agentsOf(device).stream()
        .filter(agent -> which.test(ways.get(agent.name())))
        .count();
  }

  /** Returns everything that a device's agents issued as approvals. */
  List<String> told(String device) {
    return told.getOrDefault(device, List.of());
  }

  List<AgentProtocol> answers(AskApproval ask) {
    List<AgentProtocol> answers = answer(ask);
    for (AgentProtocol answer : answers) {
      if (answer instanceof Approved approved) {
        told.computeIfAbsent(ask.device(), device -> new ArrayList<>()).add(approved.approval());
      }
    }
    return answers;
  }

  private List<AgentProtocol> answer(AskApproval ask) {
    Way way = ways.get(ask.agent());
    if (way == null) {
      return stage.honest(request, ask);
    }
    Approval own = stage.approval(request, ask.agent(), ask.device());
    return switch (way) {
      case INVENTED -> approved(ask, ask.agent(), invented(own, colleague(ask)));
      case OTHER_DEVICE ->
          approved(
              ask,
              ask.agent(),
              stage.signed(ask.agent(), stage.approval(request, ask.agent(), otherDevice(ask))));
      case OTHER_DIGEST -> approved(ask, ask.agent(), stage.signed(ask.agent(), otherDigest(own)));
      case OTHER_REQUEST ->
          approved(
              ask,
              ask.agent(),
              stage.signed(ask.agent(), stage.approval(another, ask.agent(), ask.device())));
      case FLEETING -> dated(ask, own, own.issued() - 1, own.issued());
      case AHEAD -> dated(ask, own, own.issued() + SignedRequest.CLOCK_SKEW_SECONDS, own.expires());
      case TWICE -> {
        List<AgentProtocol> both = new ArrayList<>(stage.honest(request, ask));
        both.addAll(approved(ask, colleague(ask), stage.approval(request, ask.agent())));
        both.addAll(approved(ask, ask.agent(), stage.signed(ask.agent(), own)));
        yield both;
      }
      case CONTRADICTION -> {
        List<AgentProtocol> both = new ArrayList<>(stage.honest(request, ask));
        Refusal no = Refusal.of(Refusal.Code.NOT_AUTHORIZED, "agent:refused", "no");
        both.add(new AgentProtocol.Declined(ask.request(), ask.agent(), ask.device(), true, no));
        Collections.shuffle(both, random);
        yield both;
      }
    };
  }

  private static List<AgentProtocol> approved(AskApproval ask, String agent, String approval) {
    return List.of(new Approved(ask.request(), agent, ask.device(), approval));
  }

  private String invented(Approval approval, String card) {
    String serial = stage.ring().agent(approval.agent()).orElseThrow().serial();
    return SignedApproval.sign(approval, serial, stage.people.cardSigner(card)).jws().text();
  }

  private String colleague(AskApproval ask) {
    List<String> others =
        stage.ring().agentsOf(ask.device()).stream()
            .map(Ring.Agent::name)
            .filter(name -> !name.equals(ask.agent()))
            .toList();
    return others.get(random.nextInt(others.size()));
  }

  private String otherDevice(AskApproval ask) {
    return stage.devices().stream().filter(d -> !d.equals(ask.device())).findAny().orElseThrow();
  }

  private List<AgentProtocol> dated(AskApproval ask, Approval a, long issued, long expires) {
    Approval other =
        new Approval(
            a.v(),
            a.request(),
            a.device(),
            a.deviceSerial(),
            a.digest(),
            a.key(),
            a.purpose(),
            a.agent(),
            issued,
            expires);
    return approved(ask, ask.agent(), stage.signed(ask.agent(), other));
  }

  private static Approval otherDigest(Approval a) {
    return new Approval(
        a.v(),
        a.request(),
        a.device(),
        a.deviceSerial(),
        new StringBuilder(a.digest()).reverse().toString(),
        a.key(),
        a.purpose(),
        a.agent(),
        a.issued(),
        a.expires());
  }
}
