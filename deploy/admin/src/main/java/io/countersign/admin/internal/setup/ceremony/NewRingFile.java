package io.countersign.admin.internal.setup.ceremony;

import com.typesafe.config.ConfigUtil;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.deploy.ceremony.internal.ReleaseKeys;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.deploy.config.internal.Site;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.internal.ChosenVersion;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.key.KeyType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The ring file that {@code ring init} writes: sites, people, and either one document key or the
 * keys and the set-up of the recommended ring.
 *
 * @param sites each as {@code NAME=HOST[:PORT][,HOST]}
 * @param people their enrolment requests
 * @param type of the document key
 * @param bits of the RSA keys
 * @param unlinked true to link the requester to nobody
 * @param version empty for a ring that release 0.4.0 can read
 */
public record NewRingFile(
    String ring,
    List<String> sites,
    List<Path> people,
    String key,
    KeyType type,
    KeyType adminType,
    int bits,
    int coordinators,
    boolean unlinked,
    Optional<ChosenVersion> version,
    Optional<Recommended> recommended) {

  /** The recommended ring's settings, which replace {@code key} and {@code type}. */
  public record Recommended(ReleaseKeys keys, SetupBlock setup) {}

  private static final String RELEASE_KEYS =
      """
        # Each of these signs one group of formats, and only files that approvers have compared.
        # With unlock = request, only approvers' cards open a key's shares, and lost cards lose it despite backups.
      """;

  /**
   * Checks the file as a ceremony would, and only then writes it.
   *
   * @return a plan of the ring
   * @throws ConfigException listing all problems
   */
  public Plan write(OutputFile output, Clock clock) throws IOException, InterruptedException {
    return RingFileDraft.write(output, this::text, clock);
  }

  private String text(RingFileDraft draft) throws IOException {
    ProblemList problems = new ProblemList();
    List<String> siteLines = siteLines(problems);
    List<String> peopleLines = peopleLines(draft, problems);
    RingFileDraft.checkName(ring, problems);
    RingFileDraft.checkName(key, problems);
    if (key.equals(RingRecord.SWA)) {
      problems.add("swa is the admin key's name: give the document key another");
    }
    if ((coordinators != 1 && coordinators != 3) || coordinators > Math.max(1, sites.size())) {
      problems.add("a ring has one coordinator, or three at three sites, not " + coordinators);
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
      { name = swa, purpose = admin, %s }  # signs only changes to the ring
    %s
    ]
    """
            .formatted(
                version.map(ChosenVersion::ringFile).orElse(3),
                RingFileDraft.word(ring),
                sites.size() / 2 + 1,
                String.join("\n", siteLines),
                String.join("\n", peopleLines),
                operator(),
                setting(adminType),
                recommended
                    .map(one -> RELEASE_KEYS + String.join("\n", one.keys().lines()))
                    .orElse(
                        "  { name = %s, purpose = document, %s }"
                            .formatted(RingFileDraft.word(key), setting(type))))
        + recommended.map(one -> one.setup().text()).orElse("");
  }

  private String setting(KeyType of) {
    return switch (of) {
      case RSA -> "bits = " + bits;
      case ED25519 -> "type = ed25519";
    };
  }

  /** Two people need each other's approval and their own. */
  private String operator() throws IOException {
    return unlinked || version.isEmpty() || people.size() <= 2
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
        parsed.add(Site.parse(parts[0].strip(), parts[1], parsed.size() < coordinators));
      } catch (IllegalArgumentException e) {
        problems.add(String.valueOf(e.getMessage()));
      }
    }
    return (version.isEmpty() ? parsed : Site.prepared(parsed))
        .stream().map(NewRingFile::line).toList();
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
