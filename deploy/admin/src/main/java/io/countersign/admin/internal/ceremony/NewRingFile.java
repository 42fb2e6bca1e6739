package io.countersign.admin.internal.ceremony;

import com.typesafe.config.ConfigUtil;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.ceremony.internal.ReleaseKeys;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.Problems;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.deploy.config.internal.Site;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.internal.ChosenVersion;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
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

  private static final String HEADING = "No ring file was written";
  private static final String RELEASE_KEYS =
      """
        # Each of these signs one group of formats, and only files that approvers have compared.
        # With unlock = request, only approvers' cards open a key's shares, and lost cards lose it despite backups.
      """;
  private static final String TEMPLATE =
      """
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
      """;

  /**
   * Checks the file as a ceremony would, and only then writes it.
   *
   * @return a plan of the ring
   * @throws ConfigException listing all problems
   */
  public Plan write(OutputFile output, Clock clock) throws IOException, InterruptedException {
    Path folder = output.stagingFolder().toRealPath();
    byte[] text = text(folder, output.isFile()).getBytes(StandardCharsets.UTF_8);
    Path draft = FileAccess.temporaryFile(folder);
    Plan plan;
    try {
      plan = PlanFile.read(Files.write(draft, text), clock);
    } catch (ConfigException e) {
      throw new ConfigException(
          String.valueOf(e.getMessage()).replace("No ring can be created with " + draft, HEADING));
    } finally {
      Files.deleteIfExists(draft);
    }
    // Not for the group to change, whatever the umask: the ceremony would refuse such a file.
    output.writePrivately(Octets.of(text));
    return plan;
  }

  private String text(Path folder, boolean relative) throws IOException {
    Problems problems = new Problems();
    List<String> siteLines = siteLines(problems);
    List<String> peopleLines = peopleLines(folder, relative, problems);
    for (String name : List.of(ring, key)) {
      if (!Name.isValid(name)) {
        problems.add("'" + Name.printable(name) + "' is no name: use 1 to 32 of a-z, 0-9 and '-'");
      }
    }
    if (key.equals(RingRecord.SWA)) {
      problems.add("swa is the admin key's name: give the document key another");
    }
    if ((coordinators != 1 && coordinators != 3) || coordinators > Math.max(1, sites.size())) {
      problems.add("a ring has one coordinator, or three at three sites, not " + coordinators);
    }
    problems.throwIfAny(HEADING);
    return TEMPLATE.formatted(
            version.map(ChosenVersion::ringFile).orElse(3),
            word(ring),
            sites.size() / 2 + 1,
            String.join("\n", siteLines),
            String.join("\n", peopleLines),
            operator(),
            setting(adminType),
            recommended
                .map(one -> RELEASE_KEYS + String.join("\n", one.keys().lines()))
                .orElse(
                    "  { name = %s, purpose = document, %s }".formatted(word(key), setting(type))))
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
            .formatted(word(EnrolmentFile.read(people.get(0)).name()));
  }

  private List<String> siteLines(Problems problems) {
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
            word(site.name()),
            site.hosts().stream().map(ConfigUtil::quoteString).collect(Collectors.joining(", ")),
            site.port().map(port -> ", port = " + port).orElse(""),
            site.coordinator() ? ", coordinator = true" : "",
            site.approvers() ? ", approvers = true" : "");
  }

  private List<String> peopleLines(Path folder, boolean relative, Problems problems)
      throws IOException {
    if (people.size() < 2) {
      problems.add("give the enrolments of at least two people, as --people ada.enrol,ben.enrol");
    }
    List<String> lines = new ArrayList<>();
    for (Path file : people) {
      if (Files.exists(file) && !Files.isRegularFile(file)) {
        problems.add(file + " is not a regular file, and the ceremony reads it again: name one");
        continue;
      }
      try {
        String name = EnrolmentFile.read(file).name();
        Path real = file.toRealPath();
        Path shown = relative && real.startsWith(folder) ? folder.relativize(real) : real;
        lines.add(
            "  { name = %s, enrolment = %s }"
                .formatted(word(name), ConfigUtil.quoteString(shown.toString())));
      } catch (ConfigException | EvidenceException e) {
        problems.add(String.valueOf(e.getMessage()));
      }
    }
    return lines;
  }

  /** Quotes a name that HOCON might take for a number, a truth value or null. */
  private static String word(String name) {
    return name.matches("(?!true|false|null)[a-z][a-z0-9-]*") ? name : ConfigUtil.quoteString(name);
  }
}
