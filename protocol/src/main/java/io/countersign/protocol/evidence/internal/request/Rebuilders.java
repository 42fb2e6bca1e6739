package io.countersign.protocol.evidence.internal.request;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.MachineRule;
import java.util.List;

/** The meaning of {@link MachineRule#rebuilt}. */
public final class Rebuilders {
  /** The purposes whose signed bytes follow from a file. */
  public static final List<String> PURPOSES = List.of("document", "cms", "jws");

  /** A machine signs this, and its node's name, as the comment of an approval that it compared. */
  public static final String COMMENT = "matches the build at ";

  /** The check code of a machine that waits for its builder. */
  public static final String MISSING = "agent:build-missing";

  /** That of a machine whose build does not confirm the request. */
  public static final String DIFFERS = "agent:build-differs";

  private Rebuilders() {}

  /** Returns true if such a rule can allow the kind. Unlocking signs nothing. */
  public static boolean covers(RequestKind kind) {
    return PURPOSES.contains(kind.purpose())
        || kind == RequestKind.BATCH
        || kind == RequestKind.UNLOCK;
  }

  /** One rule binds the whole key, because a requester could pick another by the file's name. */
  public static boolean isOne(AccessPolicy policy, String approver, String key) {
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
