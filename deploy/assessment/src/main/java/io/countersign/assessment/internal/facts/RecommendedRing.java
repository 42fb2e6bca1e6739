package io.countersign.assessment.internal.facts;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import java.time.Duration;
import java.util.List;

/**
 * The settings of the recommended ring, which has all the protections that {@code ring protections}
 * checks. Set-up creates such a ring, the simulator runs one, and other rings are compared with it.
 *
 * <p>Besides these values, its devices keep their secrets under an HSM or TPM, its nodes renew
 * their backups in append-only stores, and its CI requester asks only for one repository's tags.
 */
public final class RecommendedRing {
  /** The type of the admin key, which no dealer ever knows. */
  public static final KeyType ADMIN_TYPE = KeyType.ED25519;

  /** Approvers unlock the admin key's shares for each request. */
  public static final String ADMIN_UNLOCK = Custody.Storage.REQUEST;

  /** Approvers compare each file with their own copy before they approve it. */
  public static final FileLimits.Compare COMPARE = FileLimits.Compare.ALWAYS;

  /** The time between two reminders to refresh the shares. */
  public static final Duration REFRESH = Duration.ofDays(90);

  /** The number of custodians who open a backup together. */
  public static final int CUSTODIANS_NEEDED = 2;

  public static final String CI_REQUESTER = "pipeline";

  /** The number of coordinators: one at each of three sites, so that any two are a majority. */
  public static final int COORDINATORS = 3;

  private RecommendedRing() {}

  /** Returns the name of the key that signs a group of formats. */
  public static String keyName(FormatGroup group) {
    return switch (group) {
      case OPENPGP -> "packages";
      case CMS -> "code";
      case DSSE -> "provenance";
      case RAW -> "main";
      case SSHSIG, JWS, MINISIGN -> group.label();
    };
  }

  /**
   * Returns the types that a group's key may have, the recommended one first. That is Ed25519,
   * which has no dealer, unless a format of the group or its verifiers need RSA.
   */
  public static List<KeyType> keyTypes(FormatGroup group) {
    return switch (group) {
      case CMS, RAW -> List.of(KeyType.RSA);
      case MINISIGN -> List.of(KeyType.ED25519);
      case OPENPGP, SSHSIG, DSSE, JWS -> List.of(KeyType.ED25519, KeyType.RSA);
    };
  }
}
