package io.countersign.protocol.ceremony.internal;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.internal.form.MayLack;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a plan of version 2 adds to one of version 1: the access policy of the new ring, and the
 * ceremony's temporary administrator.
 *
 * <p>{@link Plan} has no component for them. In memory a plan carries these terms as JSON after the
 * random digits of its nonce, so that copies and comparisons of a plan include them. Only this
 * class knows that. In a file they are a field of their own ({@link PlanV2}).
 *
 * @param policy becomes that of record 0. It has the enrolments of the plan's people
 * @param administrator compact JWS of the enrolment whose card signs the temporary certificates;
 *     empty if a key that the table generates signs them
 * @param temporarySeconds the validity of the temporary certificates, from the plan's issue time
 * @param recommended true if each site must name a token and a backup store, or decline them.
 *     Otherwise null, so that releases before 0.7.0 can read the plan
 */
@MayLack("recommended")
public record PlanAccess(
    AccessPolicy policy,
    String administrator,
    long temporarySeconds,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean recommended) {
  /** The version of plans that have these terms. */
  public static final int PLAN_VERSION = 2;

  /** The latest version of plans. Those after 2 differ only in their {@link ChosenVersion}. */
  public static final int LATEST_PLAN = 4;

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

  /** Returns a plan's terms. */
  public static PlanAccess of(Plan plan) {
    return in(plan.nonce());
  }

  /**
   * Returns the terms that follow the digits of a nonce.
   *
   * @throws EvidenceException {@code ceremony:plan} if they are malformed
   */
  public static PlanAccess in(String nonce) {
    String terms = nonce.substring(digits(nonce).length());
    return terms.isEmpty()
        ? NONE
        : Json.read("ceremony:plan", terms.getBytes(StandardCharsets.UTF_8), PlanAccess.class);
  }

  /** Returns a nonce without any terms. */
  public static String digits(String nonce) {
    int terms = nonce.indexOf('{');
    return terms < 0 ? nonce : nonce.substring(0, terms);
  }

  /** Returns the nonce of a plan with these terms and the digits of the given nonce. */
  public String nonce(String nonce) {
    return digits(nonce)
        + (equals(NONE) ? "" : new String(Json.write(this), StandardCharsets.UTF_8));
  }

  /**
   * Returns a copy of a plan with these terms.
   *
   * @throws EvidenceException {@code ceremony:plan} if they do not fit it
   */
  public Plan replaceIn(Plan plan) {
    return new Plan(
        versionLike(plan.v()),
        plan.ring(),
        nonce(plan.nonce()),
        plan.issued(),
        plan.notAfter(),
        plan.lead(),
        plan.seats(),
        plan.agents(),
        plan.keys(),
        plan.guard(),
        plan.manufacturers(),
        plan.before());
  }

  /** Returns the earliest version of plan that can have these terms. */
  public int version() {
    return equals(NONE) ? Plan.VERSION : PLAN_VERSION;
  }

  /** Like {@link #version}, but keeps the first record version that another plan asks for. */
  public int versionLike(int other) {
    return ChosenVersion.ofPlan(other).isPresent() && !equals(NONE) ? other : version();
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
