package io.countersign.agent.internal.delegation;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.internal.CardAgreement;
import io.countersign.agent.internal.delegation.DelegationCalls.Outcome;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The calls to one node's {@link DelegationService}. Refusals are the transport's exceptions. */
public record DelegationClient(Ring ring, String node, Transport transport) {
  /** Another delegate's use may replace the key-encrypting key between question and answer. */
  private static final int MOST_CALLS = 5;

  /** Posts JSON to the node and returns its answer. */
  @FunctionalInterface
  public interface Transport {
    byte[] post(String path, byte[] json) throws InterruptedException;
  }

  /** Submits a card's signed statement, and supplies the key or its piece if the node asks. */
  public Outcome act(ApproverCard card, String statement, DelegationCalls.Matter matter)
      throws InterruptedException {
    Statement said = Statement.read(statement);
    return supplying(
        card,
        said.principal(),
        said.certificate(),
        DelegationCalls.ACT,
        key -> new DelegationCalls.Act(statement, matter, key));
  }

  /**
   * Has the node destroy the copy that a signed revocation names. Idempotent.
   *
   * @return the copy's certificate, unverified
   */
  public List<String> revoke(String revocation) throws InterruptedException {
    return post(DelegationCalls.REVOKE, new DelegationCalls.Revoke(revocation), Outcome.class)
        .signed();
  }

  /**
   * Returns the enrolment of a role that no record has yet.
   *
   * @param invitation the code that permits a new key; empty to ask for one that these holders have
   */
  public Optional<String> role(String name, List<String> holders, String service, String invitation)
      throws InterruptedException {
    DelegationCalls.NewRole call = new DelegationCalls.NewRole(name, holders, service, invitation);
    return Optional.of(post(DelegationCalls.ROLE, call, DelegationCalls.RoleKey.class).enrolment())
        .filter(text -> !text.isEmpty());
  }

  /** Passes a role's key on to its current holders, and returns their names. */
  public List<String> share(ApproverCard card, String role) throws InterruptedException {
    return supplying(
            card,
            role,
            "",
            DelegationCalls.SHARE,
            key -> new DelegationCalls.Share(role, card.name(), key))
        .signers();
  }

  private Outcome supplying(
      ApproverCard card,
      String principal,
      String certificate,
      String path,
      Function<SealedBox, Object> call)
      throws InterruptedException {
    Octets context =
        DelegationCalls.context(ring, node, DelegationCalls.copyId(principal, certificate));
    SealedBox key = DelegationCalls.NO_KEY;
    for (int calls = 0; calls < MOST_CALLS; calls++) {
      Outcome outcome = post(path, call.apply(key), Outcome.class);
      if (outcome.wanted().isEmpty()) {
        return outcome;
      }
      DelegationCalls.KeyWanted wanted = outcome.wanted().get(0);
      byte[] kek =
          CardAgreement.of(card)
              .flatMap(own -> wanted.box().open(own, context))
              .orElseThrow(() -> notShared(card.name(), principal));
      try {
        key = SealedBox.seal(wanted.recipient(), context, kek);
      } catch (IllegalArgumentException notAPoint) {
        throw new EvidenceException(
            "delegation:node",
            "node %s sent a one-time key that is not a point on P-256: tell its operator"
                .formatted(node));
      } finally {
        Arrays.fill(kek, (byte) 0);
      }
    }
    throw new EvidenceException(
        "delegation:node",
        "node %s could not open the key of %s: try again".formatted(node, principal));
  }

  static EvidenceException notShared(String person, String role) {
    return new EvidenceException(
        "delegation:share",
        "the card of %s does not have the key of %s yet: ask an earlier holder to run 'countersign card share-role %s'"
            .formatted(person, role, role));
  }

  private <T> T post(String path, Object call, Class<T> answer) throws InterruptedException {
    byte[] json = Json.write(call);
    if (json.length > DelegationCalls.MAX_BYTES) {
      throw new EvidenceException(
          "delegation:limit",
          "the document is too large for a node to check: it needs approvers in person, or a plain delegation");
    }
    return Json.readIgnoringUnknown("delegation", transport.post(path, json), answer);
  }
}
