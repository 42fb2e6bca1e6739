package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.DatabaseView;
import io.countersign.assessment.internal.facts.DatabaseView.Member;
import io.countersign.assessment.internal.facts.Observed;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds problems of the coordinators' PostgreSQL servers: silence, replication lag and expiring
 * certificates.
 */
public final class DatabaseFindings {
  private static final Duration NOTICE = Duration.ofDays(30);
  private static final long LAG_BYTES = 64L << 20;
  private static final String BY_ROLE = "the Ansible role set it up";
  private static final String BY_HAND = "it was set up in another way";

  private DatabaseFindings() {}

  public static List<Finding> of(Observed<DatabaseView> database, Instant now) {
    if (database.value().isEmpty()) {
      return List.of(
          Finding.of(
              FindingCause.DATABASE_UNKNOWN,
              "database",
              State.UNKNOWN,
              "its replicas and certificates were not checked (" + database.why() + ")"));
    }
    List<Member> members = database.value().get().members();
    long written =
        members.stream()
            .filter(server -> server.state().equals(DatabaseView.PRIMARY))
            .mapToLong(Member::position)
            .max()
            .orElse(0);
    List<Finding> all = new ArrayList<>();
    members.stream()
        .map(Member::authorityUntil)
        .filter(end -> end != 0)
        .min(Long::compare)
        .flatMap(end ->
            expiry(
                "database",
                "its authority's certificate",
                end,
                now,
                "renew it, and put it on every server and into each coordinator's sslrootcert"))
        .ifPresent(all::add);
    for (Member server : members) {
      String subject = "database " + server.address();
      Optional<Finding> expiry =
          expiry(
              subject,
              "its certificate",
              server.certificateUntil(),
              now,
              "install a new one on that server; with the Ansible role, put it into the role's files and run 'ansible-playbook -i %s, site.yml'"
                  .formatted(host(server)));
      expiry.ifPresent(all::add);
      if (expiry.filter(found -> found.state().isFault()).isEmpty()) {
        replication(subject, server, written).ifPresent(all::add);
      }
    }
    return List.copyOf(all);
  }

  private static Optional<Finding> replication(String subject, Member server, long written) {
    if (server.state().equals(DatabaseView.SILENT)) {
      return Optional.of(
          Finding.of(
              FindingCause.DATABASE_MEMBER_SILENT,
              subject,
              State.NEEDS_STEP,
              "the coordinator cannot use it (" + server.detail() + ")",
              Step.system("systemctl", "enable", "--now", "etcd", "patroni")
                  .at(host(server))
                  .onlyIf(BY_ROLE),
              Step.byHand("start it").onlyIf(BY_HAND)));
    }
    long lag = written - server.position();
    boolean detached = server.state().equals(DatabaseView.DETACHED);
    if (!detached && lag < LAG_BYTES) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.of(
            FindingCause.DATABASE_REPLICA_BEHIND,
            subject,
            State.NEEDS_STEP,
            (detached
                    ? "this replica does not stream from the primary"
                    : "it is " + (lag >> 20) + " MiB behind the primary")
                + ", so it cannot take over",
            Step.system(
                    "patronictl",
                    "-c",
                    "/etc/patroni/config.yml",
                    "reinit",
                    "countersign",
                    host(server))
                .at(host(server))
                .onlyIf("this lasts, and " + BY_ROLE),
            Step.byHand("copy the primary to it again").onlyIf("this lasts, and " + BY_HAND)));
  }

  private static String host(Member server) {
    return server.address().replaceFirst(":[0-9]+$", "");
  }

  private static Optional<Finding> expiry(
      String subject, String what, long until, Instant now, String cure) {
    Instant end = Instant.ofEpochSecond(until);
    if (until == 0 || end.isAfter(now.plus(NOTICE))) {
      return Optional.empty();
    }
    return Optional.of(
        end.isAfter(now)
            ? Finding.of(
                FindingCause.DATABASE_CERTIFICATE_EXPIRING,
                subject,
                State.ADVICE,
                what + " expires at " + end,
                Step.byHand(cure))
            : Finding.of(
                FindingCause.DATABASE_CERTIFICATE_EXPIRED,
                subject,
                State.NEEDS_STEP,
                what + " expired at " + end,
                Step.byHand(cure)));
  }
}
