package io.countersign.deploy.config.internal;

import com.typesafe.config.ConfigUtil;
import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.deploy.config.ConfigException;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads, checks and writes the block {@code setup} of a ring file, the HOCON file that describes a
 * new ring. The block holds what is set up after the key ceremony: public key files, backups,
 * reminders and a CI workflow.
 *
 * @param formats values of {@code sign --as}, {@link #APT} or {@link #DNF}
 * @param publisher the OpenPGP user ID, whose name is also the subject of the certificate request
 * @param custodians the people whose cards open backups, by name or by the path of an enrolment
 *     file; none for a ring on one machine
 * @param refresh the time between reminders to refresh the shares
 * @param published the public key or certificate of an imported key
 * @param master the published OpenPGP key of which the ring's OpenPGP key is to be a subkey
 */
public record SetupBlock(
    List<String> formats,
    String publisher,
    List<String> custodians,
    Duration refresh,
    Optional<Path> published,
    Optional<Path> master,
    Optional<Ci> ci) {
  public static final String BLOCK = "setup";

  /** A repository for apt, which a team names among its formats. */
  public static final String APT = "apt";

  /** A repository for dnf, which a team names among its formats. */
  public static final String DNF = "dnf";

  /** The CI systems for which a workflow can be written. */
  public enum CiSystem {
    GITHUB,
    GITLAB;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The repository whose tags may ask for signatures.
   *
   * @param client the address from which jobs download the client archive
   */
  public record Ci(
      CiSystem system,
      String repository,
      String id,
      String issuer,
      String client,
      String clientSha256) {}

  /**
   * Splits the formats that a user typed, and returns them in lower case, each once.
   *
   * @throws IllegalArgumentException if one is unknown, or there is none
   */
  public static List<String> formats(List<String> typed) {
    List<String> known =
        Stream.concat(
                Stream.of(FormatGroup.values()).flatMap(group -> group.formats().stream()),
                Stream.of(APT, DNF))
            .toList();
    List<String> formats =
        typed.stream()
            .flatMap(Pattern.compile("[,\\s]+")::splitAsStream)
            .filter(one -> !one.isEmpty())
            .map(one -> one.toLowerCase(Locale.ROOT))
            .distinct()
            .toList();
    Optional<String> unknown = formats.stream().filter(one -> !known.contains(one)).findFirst();
    if (formats.isEmpty() || unknown.isPresent()) {
      throw new IllegalArgumentException(
          "%s: name some of %s"
              .formatted(
                  unknown
                      .map(one -> "there is no format '" + Name.printable(one) + "'")
                      .orElse("no format is named"),
                  String.join(", ", known)));
    }
    return formats;
  }

  /** Returns the value of {@code sign --as} for a format, or for a repository's first signature. */
  public static String signedAs(String format) {
    return switch (format) {
      case APT -> "openpgp-clear";
      case DNF -> "rpm";
      default -> format;
    };
  }

  public static FormatGroup group(String format) {
    return FormatGroup.of(signedAs(format), Map.of()).orElseThrow();
  }

  /** Returns the groups of these formats, in their order. */
  public static List<FormatGroup> groups(List<String> formats) {
    return formats.stream().map(SetupBlock::group).distinct().toList();
  }

  public List<FormatGroup> groups() {
    return groups(formats);
  }

  /** Returns the names of the keys that may sign only the formats of this group. */
  public static Stream<String> keysOf(FormatGroup group, AccessPolicy policy) {
    return policy.limits().stream()
        .filter(one -> FileLimits.of(one).filter(files -> files.group() == group).isPresent())
        .map(AccessPolicy.Limits::name);
  }

  /** Returns the key that serves a group in a new ring. */
  public static Optional<String> keyOf(FormatGroup group, AccessPolicy policy) {
    return keysOf(group, policy).findFirst();
  }

  /** Reads the block of a ring file that has been checked, if it has one. */
  public static Optional<SetupBlock> in(Path ringFile) {
    ProblemList problems = new ProblemList();
    HoconFields file =
        new HoconFields(
            Hocon.parse(ringFile, problems::add),
            "",
            ringFile.toAbsolutePath().resolveSibling(""),
            problems);
    Optional<SetupBlock> setup = read(file, problems);
    if (!problems.isEmpty()) {
      throw new ConfigException(ProblemList.message("Cannot use " + ringFile, problems.all()));
    }
    return setup;
  }

  /** Reads the block, if the file has one. */
  public static Optional<SetupBlock> read(HoconFields file, ProblemList problems) {
    if (!file.has(BLOCK)) {
      return Optional.empty();
    }
    HoconFields fields = file.object(BLOCK);
    List<String> formats = List.of();
    try {
      formats = formats(fields.texts("formats"));
    } catch (IllegalArgumentException e) {
      problems.add("setup.formats: " + e.getMessage());
    }
    SetupBlock setup =
        new SetupBlock(
            formats,
            fields.text("publisher"),
            fields.texts("custodians").stream()
                .map(one -> Name.isValid(one) ? one : fields.base().resolve(one).toString())
                .toList(),
            fields.duration(
                "refresh-every",
                RecommendedRing.REFRESH,
                Duration.ofSeconds(Custody.Storage.MIN_REFRESH_SECONDS),
                Duration.ofSeconds(Custody.Storage.MAX_REFRESH_SECONDS)),
            fields.has("published") ? Optional.of(fields.path("published")) : Optional.empty(),
            fields.has("master") ? Optional.of(fields.path("master")) : Optional.empty(),
            fields.has("ci") ? Optional.of(ci(fields.object("ci"), problems)) : Optional.empty());
    fields.close();
    return Optional.of(setup);
  }

  private static Ci ci(HoconFields fields, ProblemList problems) {
    String system =
        fields.oneOf("system", "", Stream.of(CiSystem.values()).map(CiSystem::label).toList());
    Ci ci =
        new Ci(
            system.equals(CiSystem.GITLAB.label()) ? CiSystem.GITLAB : CiSystem.GITHUB,
            fields.text("repository"),
            fields.text("repository-id"),
            fields.text("issuer"),
            fields.text("client"),
            fields.text("client-sha256").toLowerCase(Locale.ROOT));
    fields.close();
    if (!isRepositoryId(ci.id())) {
      problems.add("setup.ci.repository-id must be the repository's number");
    }
    if (!isPlainUrl(ci.repository()) || !isPlainUrl(ci.issuer()) || !isPlainUrl(ci.client())) {
      problems.add(
          "setup.ci: repository, issuer and client must be https:// URLs in ASCII, without a password or a '$'");
    }
    if (!ci.clientSha256().matches("[0-9a-f]{64}")) {
      problems.add("setup.ci.client-sha256 must be 64 hex digits");
    }
    return ci;
  }

  public static boolean isRepositoryId(String text) {
    return text.matches("[1-9][0-9]{0,17}");
  }

  /**
   * Returns true for a secure URL that can be shown and committed: it has only visible ASCII
   * characters, no password, and nothing that a CI system would expand.
   */
  public static boolean isPlainUrl(String url) {
    return url.matches("[!-~&&[^$]]+")
        && Urls.isSecure(url)
        && URI.create(url).getRawUserInfo() == null;
  }

  /** Adds a problem for each conflict between this block and the rest of the ring file. */
  public void check(AccessPolicy policy, List<String> parties, ProblemList problems) {
    for (FormatGroup group : groups()) {
      if (keyOf(group, policy).isEmpty()) {
        problems.add(
            "setup.formats: no key has limits { format = %s }: add one, or remove its formats"
                .formatted(group.label()));
      }
    }
    Set<String> cards = new HashSet<>();
    for (String custodian : custodians) {
      try {
        cards.add(card(custodian, policy).agreementKey());
      } catch (ConfigException | EvidenceException e) {
        problems.add("setup.custodians: " + e.getMessage());
      }
    }
    boolean hasRepeatedCard = cards.size() < custodians.size();
    boolean hasTooFewCards = cards.size() < RecommendedRing.CUSTODIANS_NEEDED;
    if (problems.isEmpty() && (hasRepeatedCard || hasTooFewCards)) {
      problems.add("setup.custodians needs at least two cards, each once");
    }
    if (ci.isPresent()
        && (parties.contains(RecommendedRing.CI_REQUESTER)
            || policy.person(RecommendedRing.CI_REQUESTER).isPresent())) {
      problems.add(
          "the CI requester is named " + RecommendedRing.CI_REQUESTER + ": rename the other party");
    }
  }

  /** Returns the card of a custodian. */
  public static Enrolment card(String custodian, AccessPolicy policy) {
    if (!Name.isValid(custodian)) {
      return EnrolmentFile.read(Path.of(custodian)).enrolment();
    }
    return Enrolment.verified(
        policy
            .person(custodian)
            .orElseThrow(() ->
                new ConfigException(
                    custodian + " is none of the people: name one, or an enrolment file"))
            .enrolment());
  }

  /** Returns the block as {@code ring init} writes it. */
  public String text() {
    StringBuilder text =
        new StringBuilder(
            """

            # This follows the ceremony, with approvals. Sites must name a token and a backup store when they join.
            setup {
              formats = [ %s ]
              publisher = %s
              custodians = [ %s ]  # any two of them open a backup
              refresh-every = %d days
            """
                .formatted(
                    String.join(", ", formats),
                    ConfigUtil.quoteString(publisher),
                    custodians.stream()
                        .map(ConfigUtil::quoteString)
                        .collect(Collectors.joining(", ")),
                    refresh.toDays()));
    published.ifPresent(
        file -> text.append("  published = " + ConfigUtil.quoteString(file.toString()) + "\n"));
    master.ifPresent(
        file -> text.append("  master = " + ConfigUtil.quoteString(file.toString()) + "\n"));
    ci.ifPresent(one ->
        text.append(
            """
              ci {
                system = %s
                repository = %s
                repository-id = %s
                issuer = %s
                client = %s
                client-sha256 = "%s"
              }
            """
                .formatted(
                    one.system().label(),
                    ConfigUtil.quoteString(one.repository()),
                    one.id(),
                    ConfigUtil.quoteString(one.issuer()),
                    ConfigUtil.quoteString(one.client()),
                    one.clientSha256())));
    return text + "}\n";
  }
}
