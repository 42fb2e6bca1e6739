package io.countersign.admin.internal.setup.ceremony;

import com.typesafe.config.ConfigUtil;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.deploy.ceremony.internal.ReleaseKeys;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.RingFileReader;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.deploy.config.internal.Site;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RingRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The ring file that {@code ring init} writes: sites, people, keys and the set-up.
 *
 * @param sites each as {@code NAME=HOST[:PORT][,HOST]}
 * @param people their enrolment requests
 * @param coordinators empty for three, if there are as many sites
 * @param unlinked true to link the requester to nobody
 */
public record NewRingFile(
    String ring,
    List<String> sites,
    List<Path> people,
    Optional<Integer> coordinators,
    boolean unlinked,
    ReleaseKeys keys) {
  private static final String RELEASE_KEYS =
      """
        # Each of these signs one group of formats. With compare = always, it signs only files that approvers have compared.
        # With unlock = request, only approvers' cards open a key's shares, and lost cards lose it despite backups.
      """;

  /**
   * Refuses mistakes in these settings, so that nobody answers the set-up's questions in vain.
   *
   * @throws ConfigException listing all problems
   */
  public void check() throws IOException {
    var _ = text(new RingFileDraft(Path.of(""), /* relative= */ false));
  }

  /**
   * Checks the file as a ceremony would, and only then writes it.
   *
   * @return a plan of the ring
   * @throws ConfigException listing all problems
   */
  public Plan write(SetupBlock setup, OutputFile output, Clock clock)
      throws IOException, InterruptedException {
    return RingFileDraft.write(output, draft -> text(draft) + setup.text(), clock);
  }

  private String text(RingFileDraft draft) throws IOException {
    ProblemList problems = new ProblemList();
    List<String> siteLines = siteLines(problems);
    List<String> peopleLines = peopleLines(draft, problems);
    RingFileDraft.checkName(ring, problems);
    RingFileDraft.checkName(keys.main(), problems);
    if (keys.main().equals(RingRecord.SWA)) {
      problems.add("swa is the admin key's name: give the document key another");
    }
    if (coordinatorCount() != 1 && coordinatorCount() != mostCoordinators()) {
      problems.add(
          "a ring has one coordinator, or three at three sites, not " + coordinatorCount());
    }
    ConfigException.throwIfAny(RingFileDraft.HEADING, problems);
    return """
    # Review this file together before the ceremony. All settings are in docs/setup/ceremony.md.
    version = %d
    ring = %s

    # Each site has a device with one share of each key, and a heartbeat source. Any %d sites can sign.
    # With a second host, the device is alone on that one, behind a message server on the first.
    # approvers = true prepares a node for the web console and ACME, which runs only once it is used.
    sites = [
    %s
    ]

    # Any two of them approve a request. The first also opens the ceremony with their card.
    people = [
    %s
    ]

    # With { name = operator, person = NAME }, that person's approval does not count for its signatures.
    requesters = [ %s ]

    keys = [
      { name = swa, purpose = admin, type = %s }  # signs only changes to the ring
    %s
    ]
    """
        .formatted(
            RingFileReader.LATEST_VERSION,
            RingFileDraft.word(ring),
            sites.size() / 2 + 1,
            String.join("\n", siteLines),
            String.join("\n", peopleLines),
            operator(),
            RecommendedRing.ADMIN_TYPE.label(),
            RELEASE_KEYS + String.join("\n", keys.lines(people.size())));
  }

  private int coordinatorCount() {
    return coordinators.orElse(mostCoordinators());
  }

  private int mostCoordinators() {
    return sites.size() < RecommendedRing.COORDINATORS ? 1 : RecommendedRing.COORDINATORS;
  }

  /** Two people need each other's approval and their own. */
  private String operator() throws IOException {
    return unlinked || people.size() <= 2
        ? "operator"
        : "{ name = operator, person = %s }"
            .formatted(RingFileDraft.word(EnrolmentFile.read(people.get(0)).name()));
  }

  private List<String> siteLines(ProblemList problems) {
    if (sites.size() < 2) {
      problems.add("give at least two sites, or three to survive a loss, as --site NAME=HOST");
    }
    List<Site> parsed = new ArrayList<>();
    for (String typed : sites) {
      String[] parts = typed.split("=", 2);
      if (parts.length < 2) {
        problems.add("site '" + Name.printable(typed) + "' has no host: write NAME=HOST");
        continue;
      }
      try {
        parsed.add(Site.parse(parts[0].strip(), parts[1], parsed.size() < coordinatorCount()));
      } catch (IllegalArgumentException e) {
        problems.add(String.valueOf(e.getMessage()));
      }
    }
    return Site.prepared(parsed).stream().map(NewRingFile::line).toList();
  }

  private static String line(Site site) {
    return "  { name = %s, hosts = [ %s ]%s%s%s }"
        .formatted(
            RingFileDraft.word(site.name()),
            site.hosts().stream().map(ConfigUtil::quoteString).collect(Collectors.joining(", ")),
            site.port().map(port -> ", port = " + port).orElse(""),
            site.coordinator() ? ", coordinator = true" : "",
            site.approvers() ? ", approvers = true" : "");
  }

  private List<String> peopleLines(RingFileDraft draft, ProblemList problems) throws IOException {
    if (people.size() < 2) {
      problems.add("give the enrolments of at least two people, as --people ada.enrol,ben.enrol");
    }
    return draft.people(people, problems).stream().map(RingFileDraft.Person::line).toList();
  }
}
