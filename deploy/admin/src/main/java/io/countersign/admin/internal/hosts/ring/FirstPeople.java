package io.countersign.admin.internal.hosts.ring;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.deploy.local.TrialCards;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The people who approve in a new local ring.
 *
 * @param getsTrialCards true if three trial cards are created for them
 * @param files their enrolment files, if the user has asked for people
 */
public record FirstPeople(boolean getsTrialCards, Optional<List<Path>> files) {
  /** Returns the people of a new ring, after creating any trial cards. */
  List<AccessPolicy.Person> people(RingHome here) throws IOException {
    if (!getsTrialCards && files.isEmpty()) {
      return List.of();
    }
    List<Path> paths =
        getsTrialCards
            ? TrialCards.of(here.home(), here.ring()).create(Instant.now())
            : files.orElseThrow();
    List<EnrolmentFile> enrolments = paths.stream().map(EnrolmentFile::read).toList();
    if (enrolments.stream().anyMatch(one -> one.enrolment().v() != Enrolment.VERSION)) {
      throw new AdminException(
          Reason.LOCAL,
          "a server-held card or a key in a browser belongs to its node's ring: start a new ring with other cards");
    }
    long names = enrolments.stream().map(EnrolmentFile::name).distinct().count();
    if (names < enrolments.size() || names < RingPlan.QUORUM) {
      throw new AdminException(
          Reason.LOCAL,
          "--people needs the enrolments of at least two people, each once, separated by commas;"
              + " got "
              + enrolments.stream().map(EnrolmentFile::name).toList());
    }
    return enrolments.stream()
        .map(one -> new AccessPolicy.Person(one.name(), "", "", one.jws()))
        .toList();
  }

  /** Refuses people for an existing ring without people, whose machines would still approve. */
  void refuseFor(RingFolder folder) throws IOException {
    if (files.isEmpty()) {
      return;
    }
    try (Session session = Session.open(folder)) {
      if (session.ring().policy().people().isEmpty()) {
        throw new AdminException(
            Reason.LOCAL,
            "ring %s exists, and its approvers are machines: choose another name with --ring, or add people with 'countersign member add'"
                .formatted(session.ring().name()));
      }
    }
  }
}
