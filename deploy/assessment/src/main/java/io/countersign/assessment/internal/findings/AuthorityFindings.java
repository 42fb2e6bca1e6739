package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.assessment.internal.facts.AuthorityFacts.Authority;
import io.countersign.assessment.internal.facts.AuthorityFacts.Crl;
import io.countersign.assessment.internal.facts.AuthorityFacts.Served;
import io.countersign.assessment.internal.facts.AuthorityFacts.Stored;
import io.countersign.assessment.internal.facts.AuthorityFacts.Terms;
import io.countersign.assessment.internal.facts.Observed;
import io.countersign.protocol.evidence.internal.limits.CaUrls;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reports the problems of the ring's certificate authorities. It judges their database and CRLs
 * itself, and collects the findings about chains, ACME, PostgreSQL and OpenPGP from other classes.
 */
public final class AuthorityFindings {
  private AuthorityFindings() {}

  public static List<Finding> of(AuthorityFacts facts, Instant now) {
    return of(facts, now, /* onSites= */ false);
  }

  /**
   * @param onSites true if systemd runs the ring's nodes and servers
   */
  public static List<Finding> of(AuthorityFacts facts, Instant now, boolean onSites) {
    List<Finding> all = new ArrayList<>();
    database(facts).ifPresent(all::add);
    all.addAll(DatabaseFindings.of(facts.servers(), now));
    all.addAll(OpenPgpFindings.of(facts, now));
    all.addAll(ChainFindings.of(facts.authorities(), now));
    for (Authority authority : facts.authorities()) {
      // Until the database has caught up, the devices refuse any other cure for the CRL.
      CopyFindings.rebuilding(authority)
          .or(() -> behind(authority))
          .or(() -> CopyFindings.chainLost(authority))
          .or(() -> uncertified(authority))
          .or(() -> crl(authority, now, onSites))
          .ifPresent(all::add);
      unknowns(authority).or(() -> CopyFindings.unread(authority)).ifPresent(all::add);
      all.addAll(CopyFindings.gaps(authority));
      if (authority.chain().isPresent()) {
        authority
            .acme()
            .ifPresent(acme -> all.addAll(AcmeFindings.of(authority.key(), acme, now, onSites)));
      }
    }
    return all;
  }

  static String subject(String key) {
    return "authority " + key;
  }

  /** Returns the step for a command that needs a signature of this key, and so its approvers. */
  public static Step signing(String key, String... command) {
    return Step.run(command).approvedBy("the approvers of key " + key);
  }

  private static Optional<Finding> database(AuthorityFacts facts) {
    if (facts.databaseFails()) {
      return Optional.of(
          Finding.of(
              FindingCause.CA_DATABASE_AWAY,
              "CA database",
              State.NEEDS_STEP,
              "it cannot be read, so no certificate or CRL is signed",
              Step.byHand("repair its disk or PostgreSQL: the coordinator's log names the cause")));
    }
    return facts.authorities().stream()
        .map(Authority::stored)
        .filter(Observed::failed)
        .findFirst()
        .map(stored ->
            Finding.of(
                FindingCause.CA_DATABASE_UNKNOWN,
                "CA database",
                State.UNKNOWN,
                "the ends of chains and CRLs are unknown (" + stored.why() + ")"));
  }

  /** Returns the finding if devices know a CRL or revocation that the CA database lacks. */
  private static Optional<Finding> behind(Authority authority) {
    List<String> ahead =
        authority
            .compared()
            .flatMap(Observed::value)
            .map(AuthorityFacts.Compared::ahead)
            .orElse(List.of());
    if (ahead.isEmpty() || authority.stored().value().isEmpty()) {
      return Optional.empty();
    }
    String key = authority.key();
    List<String> purposes = authority.terms().purposes();
    boolean lost = purposes.contains("x509") && authority.chain().isEmpty();
    List<Step> cure = new ArrayList<>();
    if (lost) {
      cure.addAll(CopyFindings.importChain(key));
    }
    if (authority.terms().isSshOnly()) {
      cure.add(signing(key, "ca", "crl", "--ssh", "--recover", "--key", key));
    } else {
      cure.add(signing(key, "ca", "crl", "--recover", "--key", key));
      if (authority.terms().urls().isEmpty()) {
        cure.add(publish(key));
      }
      if (purposes.contains("ssh")) {
        cure.add(Step.run("ca", "crl", "--ssh", "--fetch", "--key", key));
      }
    }
    if (purposes.contains("ssh")) {
      cure.add(Step.byHand("copy " + key + ".krl to your SSH servers"));
    }
    return Optional.of(
        new Finding(
            lost ? FindingCause.CA_DATABASE_LOST : FindingCause.CA_DATABASE_BEHIND,
            subject(key),
            State.NEEDS_STEP,
            "the CA database %sis behind %s, as after a restore, so they refuse to revoke"
                .formatted(lost ? "has lost its certificate and " : "", String.join(", ", ahead)),
            cure));
  }

  /**
   * Returns the finding for an ACME key without a certificate. Any other key may sign certificates
   * without being a CA of this ring.
   */
  private static Optional<Finding> uncertified(Authority authority) {
    if (authority.stored().value().isEmpty()
        || authority.chain().isPresent()
        || !authority.terms().acme()) {
      return Optional.empty();
    }
    String key = authority.key();
    return Optional.of(
        Finding.of(
            FindingCause.CA_CERTIFICATE_MISSING,
            subject(key),
            State.NEEDS_STEP,
            "this ACME key has no certificate, so no order succeeds",
            signing(
                "ROOT",
                "ca",
                "issue",
                "--key",
                "ROOT",
                "--for-key",
                key,
                "--profile",
                "intermediate",
                "--subject",
                "NAME",
                "-o",
                key + ".pem")));
  }

  /** Returns the finding for a CRL that is missing, expiring, or not the one that is published. */
  private static Optional<Finding> crl(Authority authority, Instant now, boolean onSites) {
    Terms terms = authority.terms();
    Optional<Served> served = authority.served().flatMap(Observed::value);
    if (authority.stored().value().isEmpty()) {
      return served.flatMap(Served::crl).flatMap(crl -> crlExpiry(terms, crl, now, onSites));
    }
    if (!terms.signsCrls() || terms.isSshOnly() || authority.chain().isEmpty()) {
      return Optional.empty();
    }
    Optional<Crl> newest = authority.stored().value().flatMap(Stored::crl);
    if (newest.isEmpty()) {
      return terms
          .urls()
          .map(urls -> unpublished(urls, "has no CRL, because none is signed yet", onSites));
    }
    Optional<Finding> crlExpiry = crlExpiry(terms, newest.get(), now, onSites);
    if (crlExpiry.filter(found -> found.state().isFault()).isPresent()) {
      return crlExpiry;
    }
    return served
        .filter(found -> !found.crl().equals(newest))
        .map(found -> found.crl().isEmpty() ? found.problem() : "is not the ring's newest CRL")
        .flatMap(problem -> terms.urls().map(urls -> unpublished(urls, problem, onSites)))
        .or(() -> crlExpiry);
  }

  /**
   * Returns the finding for a CRL in the last third of its life, or beyond. A publisher replaces it
   * at half of its life.
   */
  private static Optional<Finding> crlExpiry(Terms terms, Crl crl, Instant now, boolean onSites) {
    Instant until = crl.until().orElse(Instant.MAX);
    if (crl.until().isEmpty()
        || now.isBefore(until.minus(Duration.between(crl.from(), until).dividedBy(3)))) {
      return Optional.empty();
    }
    String key = terms.key();
    boolean expired = !now.isBefore(until);
    return Optional.of(
        new Finding(
            expired ? FindingCause.CRL_EXPIRED : FindingCause.CRL_EXPIRING,
            subject(key),
            expired ? State.NEEDS_STEP : State.ADVICE,
            expired
                ? "its CRL expired at " + until + ", so verifiers reject its certificates"
                : "its CRL expires at " + until,
            List.of(
                signing(key, "ca", "crl", "--key", key),
                terms.urls().map(urls -> serve(urls, onSites)).orElseGet(() -> publish(key)))));
  }

  private static Finding unpublished(CaUrls urls, String problem, boolean onSites) {
    return Finding.of(
        FindingCause.CRL_UNPUBLISHED,
        subject(urls.key()),
        State.NEEDS_STEP,
        urls.crl() + " " + problem,
        serve(urls, onSites));
  }

  private static Step serve(CaUrls urls, boolean onSites) {
    return Step.byHand(
        "keep 'countersign serve ca --key %s' running at %s, and read its output"
                .formatted(urls.key(), urls.base())
            + (onSites ? Cures.startServerClause("ca") : ""));
  }

  private static Step publish(String key) {
    return Step.byHand("publish " + key + ".crl");
  }

  private static Optional<Finding> unknowns(Authority authority) {
    if (authority.stored().failed()) {
      return Optional.empty();
    }
    return why(authority.compared().filter(any -> authority.terms().signsCrls()))
        .map(why -> "its revocations were not compared with the devices' (" + why + ")")
        .or(() ->
            why(authority.served()).map(why -> "its published CRL was not read (" + why + ")"))
        .map(text ->
            Finding.of(FindingCause.CRL_UNKNOWN, subject(authority.key()), State.UNKNOWN, text));
  }

  private static <T> Optional<String> why(Optional<Observed<T>> fact) {
    return fact.filter(Observed::failed).map(Observed::why);
  }
}
