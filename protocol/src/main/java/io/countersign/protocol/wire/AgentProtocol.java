package io.countersign.protocol.wire;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Messages between a coordinator and an approvers' node, which hosts approvers' cards. Requests are
 * idempotent.
 */
public sealed interface AgentProtocol extends WireMessage {

  /**
   * Asks one agent to approve one request for one device.
   *
   * @param agent name of the agent
   * @param device name of the device at which the agent is registered
   * @param signedRequest the requester's JWS
   * @param content the document, if the request's form is {@code content}
   */
  record AskApproval(
      Octets request,
      String agent,
      String device,
      String signedRequest,
      @JsonSetter(nulls = Nulls.SET) @Nullable Octets content)
      implements AgentProtocol {}

  /**
   * Like {@link AskApproval}, for a key whose approvals are chained. It is sent only in a ring
   * whose records are of version 3.
   *
   * @param chain compact JWS of the device's approvals so far, first to last
   */
  record AskChainedApproval(
      Octets request,
      String agent,
      String device,
      String signedRequest,
      @JsonSetter(nulls = Nulls.SET) @Nullable Octets content,
      List<String> chain)
      implements AgentProtocol {
    public AskChainedApproval {
      chain = List.copyOf(chain);
    }

    /** Returns the question without the chain. */
    public AskApproval ask() {
      return new AskApproval(request, agent, device, signedRequest, content);
    }
  }

  /**
   * An agent's approval.
   *
   * @param approval the JWS signed by the agent's card
   */
  record Approved(Octets request, String agent, String device, String approval)
      implements AgentProtocol {}

  /**
   * Asks a machine to answer its device's unlock offer, for a request that it has approved. It is
   * sent only in a ring whose records are of version 3. A refusal is logged and has no reply.
   *
   * @param approval the machine's own approval
   * @param offer the device's JWS
   */
  record AskAnswer(
      Octets request,
      String agent,
      String device,
      String signedRequest,
      String approval,
      String offer)
      implements AgentProtocol {}

  /** The reply to {@link AskAnswer}. */
  record Answered(Octets request, String device, UnlockAnswer answer) implements AgentProtocol {}

  /**
   * Reports that the agent refused, or that the node cannot ask the agent.
   *
   * @param lasting true if the refusal is final, false if a retry may succeed
   */
  record Declined(Octets request, String agent, String device, boolean lasting, Refusal refusal)
      implements AgentProtocol {
    /** The check of a machine whose policy leaves the request to a person. It is no refusal. */
    public static final String DEFERRED = "agent:deferred";
  }

  /**
   * Passes other nodes' log heads to the node and asks for its own.
   *
   * @param heads the latest known heads, up to {@link HeadStatement#MOST}
   */
  record AgentHeads(List<HeadStatement> heads) implements AgentProtocol {
    public AgentHeads {
      heads = heads.stream().limit(HeadStatement.MOST).toList();
    }
  }

  /** A recent head of the node's log, for other nodes to record. */
  record AgentHeadTold(HeadStatement head) implements AgentProtocol {}

  /**
   * Delivers the next configuration record. The node trusts the admin key's signature, not the
   * sender.
   *
   * @param record compact JWS
   */
  record AgentNextRecord(String record) implements AgentProtocol {}

  /** See {@link DeviceProtocol.NextRecords}. */
  record AgentNextRecords(long first, List<String> records) implements AgentProtocol {
    public AgentNextRecords {
      records = List.copyOf(records);
    }
  }

  /**
   * Asks a machine's card to prove its keys. Sent only to a node that reads records of version 3.
   */
  record RehearseCard(Question question) implements AgentProtocol {}

  /** The reply to {@link RehearseCard}. A node that is busy or lacks the card sends none. */
  record CardRehearsed(Answer answer) implements AgentProtocol {}

  /**
   * Passes an ACME server's question to the node's validator. Sent only in a ring whose records are
   * of version 4.
   *
   * @param question JSON; empty to ask whether the validator is ready
   */
  record AskValidator(long id, String key, Octets question) implements AgentProtocol {}

  /**
   * The reply to {@link AskValidator}.
   *
   * @param statement the node's signature for a challenge that passed; otherwise empty
   * @param error an error type of RFC 8555, such as {@code dns}; empty for success
   */
  record ValidatorAnswered(long id, Octets statement, String error, String detail)
      implements AgentProtocol {
    public ValidatorAnswered {
      statement = statement.length() <= 64 ? statement : Octets.EMPTY;
      error = Refusal.shown(error, 32);
      detail = Refusal.shown(detail, 600);
    }
  }

  /** Asks for the node's status. */
  record AgentProbe(long id) implements AgentProtocol {}

  /**
   * The reply to a probe, instead of {@link AgentState}, while the node is halted because it cannot
   * write its log (I7). It resumes automatically.
   */
  record AgentHalted(long id, String node, String reason) implements AgentProtocol {
    public AgentHalted {
      node = Refusal.shown(node, AgentState.MAX_TEXT);
      reason = Refusal.shown(reason, DeviceProtocol.Halted.MAX_REASON);
    }
  }

  /**
   * The status of an approvers' node.
   *
   * @param agents {@code name policy} for each unlocked card, and {@code name ask} for each agent
   *     who decides in person, for whom the node never answers
   */
  record AgentState(long id, String node, List<String> agents, long ring, long residentBytes)
      implements AgentProtocol {
    /** The policy name for an agent who decides in person. */
    public static final String ASK = "ask";

    /** Maximum length of a string, in characters. Longer ones are truncated. */
    public static final int MAX_TEXT = 128;

    /** Maximum number of agents listed. Further ones are dropped. */
    public static final int MAX_AGENTS = 256;

    public AgentState {
      node = Refusal.shown(node, MAX_TEXT);
      agents =
          agents.stream().limit(MAX_AGENTS).map(agent -> Refusal.shown(agent, MAX_TEXT)).toList();
    }
  }
}
