package io.countersign.assessment.internal.findings;

import static io.countersign.assessment.internal.findings.AuthorityFindings.signing;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.AuthorityFacts.Authority;
import io.countersign.assessment.internal.facts.AuthorityFacts.Chain;
import io.countersign.assessment.internal.facts.AuthorityFacts.Terms;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports the CA certificates that expire soon, with the steps that renew them, and unapproved
 * chains. A subordinate CA that cannot outlast its parent in the ring is part of the parent's
 * finding.
 */
final class ChainFindings {
  /** The lifetime of a server's certificate, for a key without a limit. */
  private static final Duration USUAL_LIFETIME = Duration.ofDays(90);

  /** A longer limit is for subordinates, which need not get all of it. */
  private static final Duration LONGEST = Duration.ofDays(398);

  /** The time for a renewal, before certificates get shorter. */
  private static final Duration NOTICE = Duration.ofDays(30);

  private record Ca(Terms terms, Chain chain) {
    String key() {
      return terms.key();
    }

    /** An ACME server takes no order that could outlast the chain. */
    boolean hasEnded(Instant now) {
      return !now.plus(terms.acme() ? AcmeTerms.ORDER_LIFE : Duration.ZERO).isBefore(chain.end());
    }

    /** Returns true if its chain should be renewed, given this end. */
    boolean isDue(Instant end, Instant now) {
      Duration lifetime = terms.maxLifetime().orElse(USUAL_LIFETIME);
      return now.plus(NOTICE).plus(Collections.min(List.of(lifetime, LONGEST))).isAfter(end);
    }
  }

  private final Map<String, Ca> all = new TreeMap<>();
  private final Instant now;

  private ChainFindings(List<Authority> authorities, Instant now) {
    this.now = now;
    for (Authority authority : authorities) {
      if (authority.terms().purposes().contains("x509")) {
        authority
            .chain()
            .ifPresent(chain -> all.put(authority.key(), new Ca(authority.terms(), chain)));
      }
    }
  }

  static List<Finding> of(List<Authority> authorities, Instant now) {
    ChainFindings chains = new ChainFindings(authorities, now);
    List<Finding> found = new ArrayList<>(chains.findings());
    for (Ca one : chains.all.values()) {
      one.chain().unapproved().ifPresent(top -> found.add(chains.unapproved(one.key(), top)));
    }
    return found;
  }

  /** Only advice, because a server with any other finding counts as unhealthy. */
  private Finding unapproved(String key, Octets top) {
    String file = key + "-chain-" + LocalDate.ofInstant(now, ZoneOffset.UTC) + ".pem";
    return new Finding(
        FindingCause.CA_CHAIN_UNAPPROVED,
        AuthorityFindings.subject(key),
        State.ADVICE,
        "nobody has approved its certificate chain, so only the coordinator vouches for the certificate with SHA-256 "
            + top.hex(),
        List.of(
            Step.run("ca", "chain", "--key", key, "-o", file),
            Step.byHand("compare that with the parent CA's own copy, and use theirs if it differs"),
            signing(key, "ca", "import", file, "--key", key)));
  }

  private List<Finding> findings() {
    Map<Ca, List<List<Ca>>> byCause = new LinkedHashMap<>();
    for (Ca authority : all.values()) {
      if (authority.isDue(authority.chain().end(), now)) {
        List<Ca> path = path(authority);
        byCause.computeIfAbsent(path.get(0), top -> new ArrayList<>()).add(path);
      }
    }
    return byCause.values().stream()
        .map(paths -> finding(paths.stream().flatMap(List::stream).distinct().toList()))
        .toList();
  }

  /** Returns the keys that must be renewed for one to last longer, each before its subordinate. */
  private List<Ca> path(Ca last) {
    List<Ca> path = new ArrayList<>(List.of(last));
    for (Ca parent = all.get(last.chain().signer());
        parent != null && !path.contains(parent) && last.isDue(parent.chain().end(), now);
        parent = all.get(parent.chain().signer())) {
      path.add(0, parent);
    }
    return path;
  }

  private Finding finding(List<Ca> due) {
    Ca top = due.get(0);
    Instant end = Collections.min(due.stream().map(authority -> authority.chain().end()).toList());
    List<String> ended =
        due.stream().filter(authority -> authority.hasEnded(now)).map(Ca::key).toList();
    String text =
        ended.isEmpty()
            ? "the certificate chain of %s ends at %s, and no certificate can outlast it"
                .formatted(due.stream().map(Ca::key).collect(Collectors.joining(", ")), end)
            : "the certificate chain of %s %s at %s, so nothing is issued"
                .formatted(String.join(", ", ended), end.isAfter(now) ? "ends" : "expired", end);
    return new Finding(
        ended.isEmpty()
            ? FindingCause.CA_CERTIFICATE_EXPIRING
            : FindingCause.CA_CERTIFICATE_EXPIRED,
        AuthorityFindings.subject(top.key()),
        ended.isEmpty() ? State.ADVICE : State.NEEDS_STEP,
        text,
        due.stream().flatMap(authority -> renewal(authority).stream()).toList());
  }

  private List<Step> renewal(Ca authority) {
    String key = authority.key();
    String signer = authority.chain().signer();
    // The files of the last renewal may still be there.
    String stem = key + "-" + LocalDate.ofInstant(now, ZoneOffset.UTC);
    String file = stem + ".pem";
    if (signer.equals(key)) {
      return List.of(
          signing(key, "ca", "init", "--renew", "--key", key, "-o", file),
          Step.byHand("put " + file + " into your trust stores"));
    }
    if (all.containsKey(signer)) {
      return List.of(
          signing(signer, "ca", "init", "--renew", "--key", key, "--days", "1825", "-o", file));
    }
    List<Step> steps = new ArrayList<>();
    if (authority.isDue(authority.chain().ownEnd(), now)) {
      List<String> purposes = authority.terms().purposes();
      if (!purposes.contains("csr") && !purposes.contains("document")) {
        steps.add(
            Step.run(
                    Stream.of(List.of("key", "purposes", key), purposes, List.of("csr"))
                        .flatMap(List::stream)
                        .toArray(String[]::new))
                .administered());
      }
      String subject = authority.chain().subject();
      steps.add(signing(key, "ca", "csr", "--key", key, "--subject", subject, "-o", stem + ".csr"));
      steps.add(Step.byHand("have its parent certify that, and put the whole chain into " + file));
    } else {
      steps.add(Step.run("ca", "chain", "--key", key, "-o", file));
      steps.add(Step.byHand("add its issuers' renewed certificates to " + file));
    }
    steps.add(signing(key, "ca", "import", file, "--key", key));
    return List.copyOf(steps);
  }
}
