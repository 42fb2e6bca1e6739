package io.countersign.protocol.ceremony;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.internal.form.MayLack;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The access policy of a new ring, and the temporary administrator of its ceremony.
 *
 * @param policy becomes that of record 0. It has the enrolments of the plan's people
 * @param administrator compact JWS of the enrolment whose card signs the temporary certificates;
 *     empty if a key that the table generates signs them
 * @param temporarySeconds the validity of the temporary certificates, from the plan's issue time
 * @param recommended true if each site must name a token and a backup store, or decline them.
 *     Otherwise null, since a plan's id is the hash of a form that omits it
 */
@MayLack("recommended")
public record PlanAccess(
    AccessPolicy policy,
    String administrator,
    long temporarySeconds,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean recommended) {
  /** The terms that a plan of version 1 implies. */
  public static final PlanAccess NONE = of(AccessPolicy.NONE);

  /** Returns terms without an administrator's card. */
  public static PlanAccess of(AccessPolicy policy) {
    return new PlanAccess(policy, "", Duration.ofDays(1).toSeconds(), null);
  }

  /** Returns these terms for the recommended ring. */
  public PlanAccess asRecommended() {
    return new PlanAccess(policy, administrator, temporarySeconds, true);
  }

  /**
   * Returns the enrolment of the temporary administrator, if they sign with a card.
   *
   * @throws EvidenceException as {@link Enrolment#verified}
   */
  public Optional<Enrolment> administratorCard() {
    return administrator.isEmpty()
        ? Optional.empty()
        : Optional.of(Enrolment.verified(administrator));
  }

  /**
   * Returns the enrolments of all people.
   *
   * @throws EvidenceException as {@link Enrolment#verified}
   */
  public List<Enrolment> people() {
    return policy.people().stream().map(person -> Enrolment.verified(person.enrolment())).toList();
  }

  /** Returns the end of the temporary certificates of a plan with these terms. */
  public Instant temporaryEnd(Plan plan) {
    return Instant.ofEpochSecond(plan.issued() + temporarySeconds);
  }
}
