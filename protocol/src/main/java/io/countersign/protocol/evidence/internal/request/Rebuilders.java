package io.countersign.protocol.evidence.internal.request;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.MachineRule;
import java.util.List;

/**
 * Identifies rebuilders: machine approvers that approve only files that their own site has built. A
 * rule with {@link MachineRule#rebuilt} makes a machine a rebuilder.
 */
public final class Rebuilders {
  /** The purposes whose signed bytes follow from a file. */
  public static final List<String> PURPOSES = List.of("document", "cms", "jws");

  /**
   * The start of the comment that a rebuilder signs into its approval. The name of its node
   * follows.
   */
  public static final String COMMENT = "matches the build at ";

  /** The check code with which a rebuilder declines while its site's build is missing. */
  public static final String MISSING = "agent:build-missing";

  /**
   * The check code with which a rebuilder declines if its site's build does not match the request.
   */
  public static final String DIFFERS = "agent:build-differs";

  private Rebuilders() {}

  /**
   * Returns true if a rebuilder's rule can allow this kind of request. Unlocking is included,
   * because it signs nothing.
   */
  public static boolean covers(RequestKind kind) {
    return PURPOSES.contains(kind.purpose())
        || kind.approvers() == RequestKind.Approvers.PER_ENTRY
        || kind == RequestKind.UNLOCK;
  }

  /**
   * Returns true if this machine must compare each file with its site's build before it approves it
   * for the key. One such rule covers the whole key, because a requester could otherwise select a
   * laxer rule by the file's name.
   */
  public static boolean isRebuilder(AccessPolicy policy, String approver, String key) {
    return policy.machine(approver).stream()
        .flatMap(machine -> machine.rules().stream())
        .anyMatch(rule -> rule.rebuilt() && rule.allowsKey(key));
  }

  public static boolean areIn(AccessPolicy policy) {
    return policy.machines().stream()
        .flatMap(machine -> machine.rules().stream())
        .anyMatch(MachineRule::rebuilt);
  }
}
