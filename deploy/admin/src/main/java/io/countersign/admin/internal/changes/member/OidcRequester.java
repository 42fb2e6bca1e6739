package io.countersign.admin.internal.changes.member;

import static io.countersign.admin.internal.Mistakes.require;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.client.internal.OidcIssuer;
import io.countersign.deploy.config.internal.Urls;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.oidc.HandPinning;
import io.countersign.protocol.evidence.internal.oidc.JobCredential;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The addition of a requester whose CI jobs have OIDC tokens. Repeating it pins the issuer's
 * current keys, and keeps the claims, person and keys that are left empty.
 *
 * @param claims each as {@code NAME=VALUE}
 * @param keyFile the issuer's JWK Set; absent to fetch it
 * @param byHand whether nobody is to ask the issuer for its keys; absent to leave that as it is
 * @param bindKey whether a token must name the job's temporary key; absent for the default
 */
public record OidcRequester(
    String name,
    String issuer,
    Optional<Path> keyFile,
    Optional<Boolean> byHand,
    List<String> claims,
    Optional<Boolean> bindKey,
    String person,
    List<String> keys) {
  private static final String GITLAB = "https://gitlab.com";

  /** Issuers that anyone can use, where a branch's name alone identifies nobody. */
  private static final Set<String> SHARED =
      Set.of("https://token.actions.githubusercontent.com", GITLAB, "https://agent.buildkite.com");

  private static final Set<String> OWNERS =
      Set.of(
          "sub",
          "repository",
          "repository_id",
          "repository_owner",
          "repository_owner_id",
          "workflow_ref",
          "project_id",
          "project_path",
          "namespace_id",
          "namespace_path",
          "organization_id",
          "organization_slug");

  /** Adds the requester to a change that has other parts too. */
  public void addTo(RingChange change, Ring ring) throws IOException, InterruptedException {
    var _ = change(change, ring, identity(ring));
  }

  OidcIdentity identity(Ring ring) throws IOException, InterruptedException {
    require(
        Name.isValid(name),
        "with --oidc-issuer, give the requester's name: 1 to 32 of a-z, 0-9 and '-'");
    require(Urls.isSecure(issuer), "--oidc-issuer must be an https:// URL");
    Map<String, String> required = required(ring);
    Optional<OidcIdentity> marked =
        JobRequests.identity(ring.policy(), name)
            .filter(old -> old.issuer().equals(issuer) && HandPinning.isMarked(old));
    boolean mark = byHand.orElse(marked.isPresent());
    if (mark && keyFile.isEmpty()) {
      require(marked.isPresent(), "--oidc-pinned-by-hand needs the keys: add --oidc-keys FILE");
      return new OidcIdentity(issuer, marked.orElseThrow().keys(), required);
    }
    return new OidcIdentity(issuer, HandPinning.keys(issuerKeys(), mark), required);
  }

  public ChangeResult apply(RingUpdater updater) throws IOException, InterruptedException {
    OidcIdentity identity = identity(updater.ring());
    Octets genesis = updater.ring().genesis();
    boolean binds = JobCredential.bindsKey(identity, genesis);
    List<String> notes = new ArrayList<>();
    notes.add(
        binds
            ? "Its jobs must fetch their tokens themselves, as on GitHub Actions. Jobs that read a token from a file, as on GitLab or Kubernetes, need --no-oidc-bind-key."
            : "Its tokens are bound to no job, so a stolen one can ask until it expires.");
    if (HandPinning.isMarked(identity)) {
      notes.add(
          "Its issuer's keys are pinned by hand, so nothing reports new or withdrawn ones. When they change, repeat this command with --oidc-keys FILE.");
    }
    return updater.apply(
        ring -> change(RingChange.of(ring), ring, identity),
        notes,
        "requester %s accepts tokens with the audience %s%s"
            .formatted(
                name, JobCredential.audience(genesis), binds ? ":HASH-OF-THE-JOB'S-KEY" : ""));
  }

  private Map<String, String> issuerKeys() throws IOException, InterruptedException {
    try {
      return keyFile.isPresent() ? OidcIssuer.keys(keyFile.get()) : OidcIssuer.keys(issuer);
    } catch (EvidenceException e) {
      throw new AdminException(
          Reason.LOCAL,
          "cannot use the keys of "
              + keyFile.map(Path::toString).orElse(issuer)
              + ": "
              + e.getMessage());
    } catch (IOException e) {
      if (keyFile.isPresent()) {
        throw e;
      }
      throw new IOException(
          Causes.of(e)
              + ". If this machine cannot ask the issuer, give its keys with --oidc-keys FILE. If none can, also add --oidc-pinned-by-hand",
          e);
    }
  }

  Map<String, String> required(Ring ring) {
    Map<String, String> required = new TreeMap<>();
    for (String claim : claims) {
      String[] parts = claim.split("=", 2);
      require(
          parts.length == 2 && required.put(parts[0], parts[1]) == null,
          "--oidc-claim takes NAME=VALUE, and each name once; got '" + Name.printable(claim) + "'");
    }
    if (required.isEmpty()) {
      JobRequests.identity(ring.policy(), name)
          .filter(old -> old.issuer().equals(issuer))
          .ifPresent(old -> required.putAll(old.claims()));
    }
    Map.Entry<String, String> binding = JobCredential.keyBinding(ring.genesis());
    boolean given = required.remove(binding.getKey(), binding.getValue());
    require(
        !required.isEmpty() && (!SHARED.contains(issuer) || namesOwner(required)),
        "any project of this issuer could ask: name yours with --oidc-claim repository_id=ID (GitHub), project_id=ID (GitLab) or organization_slug=NAME (Buildkite)");
    if (bindKey.orElseGet(() -> given || bindsByDefault(ring))) {
      required.put(binding.getKey(), binding.getValue());
    }
    return required;
  }

  /** Only a requester that is unbound already stays so, because new keys must not stop its jobs. */
  private boolean bindsByDefault(Ring ring) {
    boolean binds =
        JobRequests.identity(ring.policy(), name)
            .filter(old -> old.issuer().equals(issuer))
            .map(old -> JobCredential.bindsKey(old, ring.genesis()))
            .orElse(true);
    require(
        !binds || !issuer.equals(GITLAB),
        "GitLab cannot bind a token to its job's key, so a stolen one can ask until it expires: accept that with --no-oidc-bind-key");
    return binds;
  }

  /** A wildcard must follow the owner's whole name, because anyone can register a longer one. */
  static boolean namesOwner(Map<String, String> required) {
    return required.entrySet().stream()
        .filter(claim -> OWNERS.contains(claim.getKey()))
        .map(Map.Entry::getValue)
        .anyMatch(value -> !value.endsWith("*") || value.matches("([^/]+/|[^:]+:[^:]+:).*"));
  }

  private RingChange change(RingChange change, Ring ring, OidcIdentity identity) {
    if (ring.revokes(name) || JobRequests.identity(ring.policy(), name).isEmpty()) {
      PartyChanges.requireUnused(ring, name);
      require(!keys.isEmpty(), "name the keys that its jobs may use with --key");
      change.put(KeylessParty.of(ring, name));
    }
    AccessPolicy.Requester old =
        ring.policy().requester(name).orElse(new AccessPolicy.Requester(name, "", List.of()));
    return change.policy(policy ->
        policy.with(
            new AccessPolicy.Requester(
                name,
                person.isEmpty() ? old.person() : person,
                keys.isEmpty() ? old.keys() : keys.stream().distinct().sorted().toList(),
                identity)));
  }
}
