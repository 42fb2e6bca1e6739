package io.countersign.agent.internal.delegation;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Map;

/** The paths and JSON bodies of a node's delegation calls. */
public final class DelegationCalls {
  /** Takes an {@link Act} and returns an {@link Outcome}. */
  static final String ACT = "/v1/delegation/act";

  /** Takes a {@link Revoke} and returns an {@link Outcome} with the certificate as signed. */
  static final String REVOKE = "/v1/delegation/revoke";

  /** Takes a {@link NewRole} and returns a {@link RoleKey}. */
  static final String ROLE = "/v1/delegation/role";

  /** Takes a {@link Share} and returns an {@link Outcome}. */
  static final String SHARE = "/v1/delegation/share";

  /** The check that fails at a node without a copy for that certificate or role. */
  public static final String UNKNOWN = "delegation:unknown";

  /** The maximum length of a call, which may carry a document and unlock offers. */
  public static final int MAX_BYTES = 8 * 1024 * 1024;

  static final SealedBox NO_KEY = new SealedBox(Octets.EMPTY, Octets.EMPTY);

  private DelegationCalls() {}

  /**
   * The request that a delegate decides on. The node verifies all of it.
   *
   * @param request the requester's JWS
   * @param content the document; empty unless an approved request encloses it
   * @param chains the approvals so far, by device
   * @param offers the unlock offers, by device
   * @param validFor the longest that an approval may count, in seconds
   * @param reason for a refusal or withdrawal
   */
  public record Matter(
      String request,
      Octets content,
      Map<String, List<String>> chains,
      Map<String, String> offers,
      long validFor,
      String reason) {}

  /**
   * @param key the answer to a {@link KeyWanted}, or {@link #NO_KEY}
   */
  record Act(String statement, Matter matter, SealedBox key) {}

  record Revoke(String revocation) {}

  /**
   * @param service the address at which the caller reaches the node
   * @param invitation empty to ask only for a key that exists
   */
  record NewRole(String name, List<String> holders, String service, String invitation) {}

  /**
   * @param enrolment empty if there is no such key yet
   */
  record RoleKey(String enrolment) {}

  record Share(String role, String holder, SealedBox key) {}

  /**
   * Asks the caller to decrypt the key-encrypting key or their part of it, and to encrypt that
   * again for one use.
   *
   * @param recipient SubjectPublicKeyInfo of a key that the node erases after that use
   */
  record KeyWanted(SealedBox box, Octets recipient) {}

  /**
   * The result of a call.
   *
   * @param signers the delegates whose statements count so far; for a shared role, its holders
   * @param missing the number of statements that are still needed
   * @param others the delegates who could give them
   * @param signed the approvals and unlock answers, or the dissent, to submit to the coordinator
   * @param notes sentences about devices that got no unlock answer, or delegates who must sign
   *     again
   * @param wanted has one element if the call must be repeated with the key
   */
  public record Outcome(
      List<String> signers,
      int missing,
      List<String> others,
      List<String> signed,
      List<String> notes,
      List<KeyWanted> wanted) {
    static final Outcome NOTHING = done(List.of(), List.of(), List.of());

    public static Outcome done(List<String> signers, List<String> signed, List<String> notes) {
      return new Outcome(signers, 0, List.of(), signed, notes, List.of());
    }

    static Outcome wanting(KeyWanted key) {
      return new Outcome(List.of(), 0, List.of(), List.of(), List.of(), List.of(key));
    }
  }

  /** Returns the name under which a node stores a role's key, or a certificate's copy. */
  static String copyId(String principal, String certificate) {
    return certificate.isEmpty() ? "role-" + Name.require("role", principal) : certificate;
  }

  /** Binds a box to its purpose, so that no node can have a card decrypt anything else. */
  static Octets context(Ring ring, String node, String copy) {
    return new Enc()
        .text("countersign/delegated-key")
        .octets(ring.genesis())
        .text(node)
        .text(copy)
        .sha256();
  }
}
