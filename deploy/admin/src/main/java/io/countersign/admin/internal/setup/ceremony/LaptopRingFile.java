package io.countersign.admin.internal.setup.ceremony;

import com.typesafe.config.ConfigUtil;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.RingFileReader;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.internal.unlock.Keepers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The ring file that {@code ring init --holders} writes: a ring of laptops, which is switched on
 * only for meetings. A majority of the holders is needed for everything, so any two meetings share
 * a holder, and no record or revocation can get lost between them.
 *
 * @param holders their enrolment requests; the first opens the ceremony
 * @param primary the OpenPGP primary key
 * @param root the key of an X.509 root, if there is to be one
 */
public record LaptopRingFile(String ring, List<Path> holders, Key primary, Optional<Key> root) {
  public static final String PRIMARY = "primary";
  public static final String ROOT = "root";

  private static final int FEWEST_HOLDERS = 3;

  /** A key's shares can be locked for at most this many cards. */
  private static final int MOST_HOLDERS = Keepers.MOST - 1;

  /**
   * A key of the ring.
   *
   * @param bits {@link KeyType#ED25519_BITS} for an Ed25519 key
   * @param imported the private key's file on the first holder's laptop, if the key exists already
   * @param published the OpenPGP certificate of an imported key, on the same laptop
   */
  public record Key(int bits, PlanKey.Existing imported, Optional<Path> published) {
    /** Returns a key that the ceremony generates. Only an RSA key takes the size. */
    public static Key generated(KeyType type, int bits) {
      return new Key(
          type == KeyType.RSA ? bits : KeyType.ED25519_BITS,
          PlanKey.Existing.NONE,
          Optional.empty());
    }
  }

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
    RingFileDraft.checkName(ring, problems);
    if (holders.size() < FEWEST_HOLDERS || holders.size() > MOST_HOLDERS) {
      problems.add(
          "a ring of laptops has %d to %d holders, not %d"
              .formatted(FEWEST_HOLDERS, MOST_HOLDERS, holders.size()));
    }
    List<RingFileDraft.Person> people = draft.people(holders, problems);
    for (RingFileDraft.Person person : people) {
      if (person.name().length() > Laptop.LONGEST_HOLDER) {
        problems.add(
            "%s is too long for a holder's name: make a card whose name has at most %d characters"
                .formatted(person.name(), Laptop.LONGEST_HOLDER));
      }
    }
    ConfigException.throwIfAny(RingFileDraft.HEADING, problems);

    List<Laptop> laptops = people.stream().map(person -> Laptop.of(person.name())).toList();
    return """
    # A ring of laptops. Review this file together before the ceremony: docs/setup/laptops.md.
    version = %d
    ring = %s
    valid-for = 7300 days

    # The first holder opens the ceremony. Their laptop deals each RSA key and each imported key.
    administrator { enrolment = %s }
    lead = %s

    people = [
    %s
    ]

    # Each laptop has a device, a coordinator and a requester. A meeting gives these host names their addresses.
    devices = [
    %s
    ]
    coordinators = [
    %s
    ]
    requesters = [
    %s
    ]

    # Any %d holders can sign, each with their laptop and their card. Only that many cards open a share.
    keys = [
    %s
    ]
    """
        .formatted(
            RingFileReader.LATEST_VERSION,
            RingFileDraft.word(ring),
            people.get(0).enrolment(),
            RingFileDraft.word(laptops.get(0).name()),
            lines(people, RingFileDraft.Person::line),
            lines(laptops, LaptopRingFile::deviceLine),
            lines(laptops, LaptopRingFile::coordinatorLine),
            lines(laptops, LaptopRingFile::requesterLine),
            majority(),
            String.join("\n", keyLines()));
  }

  private int majority() {
    return holders.size() / 2 + 1;
  }

  private static <T> String lines(List<T> items, Function<T, String> line) {
    return items.stream().map(line).collect(Collectors.joining("\n"));
  }

  private static String deviceLine(Laptop laptop) {
    return "  { name = %s, address = \"%s\", split = off }"
        .formatted(RingFileDraft.word(laptop.name()), laptop.deviceAddress());
  }

  private static String coordinatorLine(Laptop laptop) {
    return "  { name = %s, address = \"%s\", api = \"%s\" }"
        .formatted(
            RingFileDraft.word(laptop.coordinator()),
            laptop.coordinatorAddress(),
            laptop.apiAddress());
  }

  private static String requesterLine(Laptop laptop) {
    return "  { name = %s, person = %s }"
        .formatted(RingFileDraft.word(laptop.requester()), RingFileDraft.word(laptop.holder()));
  }

  private List<String> keyLines() {
    List<String> lines = new ArrayList<>();
    lines.add(keyLine(RingRecord.SWA, "purpose = admin", Key.generated(KeyType.ED25519, 0)));
    // Approvers must compare a file, because a hash that they approved unseen could bind a subkey.
    String limits =
        "limits { format = %s, compare = %s }"
            .formatted(FormatGroup.OPENPGP.label(), RecommendedRing.COMPARE.label());
    lines.add(keyLine(PRIMARY, "purpose = document, " + limits, primary));
    root.ifPresent(key -> lines.add(keyLine(ROOT, "purposes = [ x509, crl, ocsp, csr ]", key)));
    return lines;
  }

  private String keyLine(String name, String use, Key key) {
    StringBuilder line = new StringBuilder("  { name = " + name + ", " + use + ", ");
    line.append(key.bits() == KeyType.ED25519_BITS ? "type = ed25519" : "bits = " + key.bits());
    if (!key.imported().file().isEmpty()) {
      line.append("\n    import = ").append(ConfigUtil.quoteString(key.imported().file()));
    }
    if (!key.imported().passphrase().isEmpty()) {
      line.append(", import-passphrase-file = ")
          .append(ConfigUtil.quoteString(key.imported().passphrase()));
    }
    key.published()
        .ifPresent(file ->
            line.append("\n    published = ").append(ConfigUtil.quoteString(file.toString())));
    return line
        + "\n    threshold = %1$d, quorum = %1$d, unlock = request, self-approval = true }"
            .formatted(majority());
  }
}
