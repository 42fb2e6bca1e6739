package io.countersign.assessment.internal.protections;

import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.protections.Protection.Kind;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.oidc.JobCredential;
import io.countersign.protocol.internal.record.SafeDefaults;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reports the CI requesters whose OIDC rules are too wide, with the command that narrows them. A
 * requester's rules are too wide if it accepts jobs of several repositories, jobs that no tag has
 * started, or tokens that are not tied to a key of the job although the issuer can tie them. It
 * knows the claims of GitHub and GitLab, and cannot judge other issuers'.
 */
final class CiProtection {
  /** By claim, the values that only one repository's jobs match. */
  private static final Map<String, String> ONE_REPOSITORY =
      Map.of(
          "repository_id", "[^*]+",
          "repository", "[^*]+",
          "project_id", "[^*]+",
          "project_path", "[^*]+",
          "workflow_ref", "[^/]+/[^/]+/.*",
          "sub", "(repo|project_path):[^:]+:.*");

  /** By claim, the values that only the jobs of tags match. */
  private static final Map<String, String> TAGS =
      Map.of(
          "ref_type", "tag",
          "ref", "refs/tags/.*",
          "ref_path", "refs/tags/.*",
          "workflow_ref", ".*@refs/tags/.*",
          "sub", ".*:(ref:refs/tags/|ref_type:tag:).*");

  /** By claim, the values that no job of a tag matches. GitLab's {@code ref} is a bare name. */
  private static final Map<String, String> BRANCHES =
      Map.of(
          "ref_type", "branch",
          "ref", "refs/(heads|pull)/.*|[^*/]+",
          "ref_path", "refs/heads/.*",
          "workflow_ref", ".*@refs/heads/.*",
          "sub", ".*:(ref:refs/heads/.*|ref_type:branch:.*|pull_request)");

  private CiProtection() {}

  static Protection of(Ring ring) {
    List<AccessPolicy.Requester> all =
        ring.policy().requesters().stream()
            .filter(one -> one.oidc() != null && !ring.revokes(one.name()))
            .toList();
    if (all.isEmpty()) {
      return Kind.RESTRICTED_CI.notApplicable("no requester takes the OIDC tokens of CI jobs");
    }
    List<String> lacking = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    List<String> clauses = new ArrayList<>();
    List<Step> steps = new ArrayList<>();
    for (AccessPolicy.Requester requester : all) {
      OidcIdentity jobs = Objects.requireNonNull(requester.oidc());
      boolean unbound = SafeDefaults.unbound(ring).contains(requester);
      List<String> gaps = gaps(jobs.claims(), unbound);
      Optional<String> idClaim = idClaim(jobs);
      if (!gaps.isEmpty() && idClaim.isPresent()) {
        lacking.add(requester.name());
        clauses.add(requester.name() + " takes " + String.join(" and ", gaps));
        steps.add(restricting(ring, requester.name(), jobs, idClaim.get(), unbound));
      } else if (!gaps.isEmpty()) {
        unknown.add(requester.name());
        clauses.add(
            "check the claims of %s with 'countersign member list', since its issuer's are not known"
                .formatted(requester.name()));
      }
    }
    return Kind.RESTRICTED_CI.of(lacking, unknown, String.join("; ", clauses), steps);
  }

  /** Returns a phrase for each kind of job or token that the requester should not accept. */
  private static List<String> gaps(Map<String, String> claims, boolean unbound) {
    List<String> gaps = new ArrayList<>();
    if (!hasAny(claims, ONE_REPOSITORY)) {
      gaps.add("jobs of several repositories");
    }
    if (!hasAny(claims, TAGS)) {
      gaps.add("jobs without a tag");
    }
    if (unbound) {
      gaps.add("tokens that are bound to no job");
    }
    return gaps;
  }

  /** Returns the claim with a repository's id, if the issuer is a GitHub or a GitLab. */
  private static Optional<String> idClaim(OidcIdentity jobs) {
    String subject = jobs.claims().getOrDefault("sub", "");
    if (SafeDefaults.canBindKey(jobs.issuer())
        || subject.startsWith("repo:")
        || hasClaimNamed(jobs, "repository.*|(job_)?workflow_ref")) {
      return Optional.of("repository_id");
    }
    return subject.startsWith("project_path:")
            || hasClaimNamed(jobs, "(project|namespace)_(id|path)|ref_protected")
        ? Optional.of("project_id")
        : Optional.empty();
  }

  /**
   * Returns the command that closes the gaps. It repeats the other claims, because it replaces them
   * all.
   */
  private static Step restricting(
      Ring ring, String name, OidcIdentity jobs, String idClaim, boolean unbound) {
    Map<String, String> claims = new TreeMap<>(jobs.claims());
    Map.Entry<String, String> binding = JobCredential.keyBinding(ring.genesis());
    boolean bound = claims.remove(binding.getKey(), binding.getValue());
    List<String> conditions = new ArrayList<>();
    if (!hasAny(claims, TAGS)) {
      claims.entrySet().removeIf(claim -> matches(claim, BRANCHES));
      claims.put("ref_type", "tag");
      conditions.add(name + " asks only for tags, which only maintainers can push");
    }
    if (!hasAny(claims, ONE_REPOSITORY)) {
      claims.put(idClaim, "ID");
      conditions.add(name + " serves only the repository with that ID");
    }
    List<String> words = new ArrayList<>(List.of(name, "--oidc-issuer", jobs.issuer()));
    claims.forEach((claim, value) -> words.addAll(List.of("--oidc-claim", claim + "=" + value)));
    if (bound || unbound) {
      words.add("--oidc-bind-key");
    }
    if (unbound) {
      conditions.add("no job of " + name + " uses --oidc-token-file");
    }
    return Cures.run("member add-requester", words)
        .administered()
        .onlyIf(String.join(", and ", conditions));
  }

  private static boolean hasClaimNamed(OidcIdentity jobs, String pattern) {
    return jobs.claims().keySet().stream().anyMatch(claim -> claim.matches(pattern));
  }

  private static boolean hasAny(Map<String, String> claims, Map<String, String> patterns) {
    return claims.entrySet().stream().anyMatch(claim -> matches(claim, patterns));
  }

  private static boolean matches(Map.Entry<String, String> claim, Map<String, String> patterns) {
    String pattern = patterns.get(claim.getKey());
    return pattern != null && claim.getValue().matches(pattern);
  }
}
