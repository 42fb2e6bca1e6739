package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.client.internal.formats.RawSubject;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.evidence.internal.oidc.TokenClaims;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.offline.EvidenceReport.Approver;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The demands of a verifier on verified evidence, each given as {@code NAME=VALUE}. */
public final class Demands {
  private static final String CLAIM = "claim.";
  private static final List<String> OF_REQUEST =
      List.of(
          "key",
          "requester",
          "approver",
          "in-person",
          "approvers",
          "compared",
          "format",
          "rebuilder",
          "rebuilders",
          "refusals");
  private static final List<String> OF_JOB =
      List.of(
          "repository", "tag", "branch", "commit", "workflow", "event", "run", "actor", "issuer");

  /** For a requester who checks the results of their own files. */
  static final Demands NONE = new Demands(List.of(), /* allowSigningInput= */ true);

  private final List<Demand> all;
  private final boolean allowSigningInput;

  private record Demand(String name, String value) {}

  /**
   * @param allowSigningInput true to accept a file that may have been approved as the signed bytes
   *     of another
   * @throws AdminException if one is malformed
   */
  public Demands(List<String> typed, boolean allowSigningInput) {
    this.all = typed.stream().map(Demands::parse).toList();
    this.allowSigningInput = allowSigningInput;
  }

  private static Demand parse(String typed) {
    String[] parts = typed.split("=", 2);
    String name = parts[0].strip();
    String value = parts.length == 2 ? parts[1].strip() : "";
    require(
        OF_REQUEST.contains(name)
            || OF_JOB.contains(name)
            || (name.startsWith(CLAIM) && !name.equals(CLAIM)),
        typed,
        "give NAME=VALUE, where NAME is %s, %s or claim.NAME"
            .formatted(String.join(", ", OF_REQUEST), String.join(", ", OF_JOB)));
    // An unset shell variable must not turn a demand into none.
    require(!value.isEmpty() && !value.equals("*"), typed, "it has no value");
    require(
        !List.of("approvers", "compared", "rebuilders").contains(name)
            || value.matches("[1-9][0-9]{0,3}"),
        typed,
        "give the least number of %s, such as 2"
            .formatted(name.equals("rebuilders") ? "sites" : "people"));
    require(
        !name.equals("refusals") || value.equals("0"), typed, "only refusals=0 can be demanded");
    return new Demand(name, value);
  }

  private static void require(boolean holds, String typed, String why) {
    if (!holds) {
      throw new AdminException(
          Reason.LOCAL, "cannot use --require '" + Name.printable(typed) + "': " + why);
    }
  }

  /** Returns true if people or rebuilders must have compared the file. */
  boolean needComparison() {
    return all.stream()
        .map(Demand::name)
        .anyMatch(List.of("compared", "rebuilder", "rebuilders")::contains);
  }

  /** Returns true if a file passes that may not be the one that its approvers compared. */
  boolean allowDoubt() {
    return allowSigningInput && !needComparison();
  }

  boolean nameKey() {
    return all.stream().anyMatch(one -> one.name().equals("key"));
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  /**
   * Says of each demand that is not met what the evidence shows instead.
   *
   * @param bare true if the signature was verified over the file as it is
   */
  List<String> unmet(EvidenceReport report, EvidenceFile verified, boolean bare) {
    if (all.isEmpty()) {
      return List.of();
    }
    String approved = verified.use().map(Use::parent).orElse(verified.signedRequest());
    return unmet(report, JobFacts.claims(JobFacts.unverified(approved)), bare);
  }

  List<String> unmet(EvidenceReport report, Optional<TokenClaims> job, boolean bare) {
    return all.stream()
        .flatMap(one ->
            whyNot(one, report, job, bare)
                .map(why ->
                    "%s=%s is demanded, but %s"
                        .formatted(Name.printable(one.name()), Name.printable(one.value()), why))
                .stream())
        .toList();
  }

  private static Optional<String> whyNot(
      Demand demand, EvidenceReport report, Optional<TokenClaims> job, boolean bare) {
    SigningRequest request = report.findings().request();
    return switch (demand.name()) {
      case "key" -> other(demand, List.of(request.key()));
      case "format" -> otherFormat(demand, request.subject(), bare);
      case "requester" -> other(demand, List.of(request.requester()));
      case "approver", "in-person", "approvers", "compared", "rebuilder", "rebuilders" ->
          whyNotApproved(demand, report);
      case "refusals" ->
          report.refusals().isEmpty()
              ? Optional.of("its coordinator's release does not record refusals")
              : report.refusals().filter(some -> !some.isEmpty()).map(some -> "somebody refused");
      default ->
          job.isEmpty()
              ? Optional.of("no CI job asked for it")
              : other(
                  demand,
                  demand.name().startsWith(CLAIM)
                      ? job.get().values(demand.name().substring(CLAIM.length()))
                      : Optional.ofNullable(report.job().get(demand.name())).stream().toList());
    };
  }

  /** Goes by the subject that the approvers saw. A raw request often has none. */
  private static Optional<String> otherFormat(
      Demand demand, @Nullable FileSubject subject, boolean bare) {
    // The signature file of cosign is a bare one.
    if (bare && (subject == null || !subject.format().equals("cosign"))) {
      return subject == null || subject.format().equals(RawSubject.FORMAT)
          ? other(demand, List.of(RawSubject.FORMAT))
          : Optional.of("the signature is raw, and its request names another format");
    }
    return subject == null
        ? Optional.of("its request names no format, as none does before record version 5")
        : other(demand, List.of(subject.format()));
  }

  private static Optional<String> other(Demand demand, List<String> values) {
    if (values.stream().anyMatch(value -> TokenClaims.matches(demand.value(), value))) {
      return Optional.empty();
    }
    return Optional.of(
        values.isEmpty() ? "there is none" : "it is " + Name.printable(String.join(", ", values)));
  }

  private static Optional<String> whyNotApproved(Demand demand, EvidenceReport report) {
    if (report
        .cover()
        .filter(cover -> RequestKind.of(cover.kind()) == RequestKind.GRANT)
        .isPresent()) {
      return Optional.of("it was signed under a grant, so no approver saw this document");
    }
    List<Approver> approvers = report.approvers().values().stream().flatMap(List::stream).toList();
    return switch (demand.name()) {
      case "approver" ->
          absent(
              demand,
              "approved by",
              approvers.stream().flatMap(one -> Stream.concat(Stream.of(one.name()), actors(one))));
      case "in-person" ->
          absent(
              demand,
              "approved in person by",
              approvers.stream()
                  .filter(one -> one.kind() != AgentKind.MACHINE && one.via().isEmpty())
                  .map(Approver::name));
      case "rebuilder" ->
          absent(demand, "rebuilt for", rebuilders(approvers).map(Approver::device));
      case "rebuilders" -> tooFewBuilds(demand, approvers);
      case "compared" -> tooFewCompared(demand, approvers);
      default -> tooFewPeople(demand, approvers, "approved");
    };
  }

  private static Optional<String> absent(Demand demand, String how, Stream<String> found) {
    List<String> names = found.distinct().sorted().toList();
    return names.contains(demand.value())
        ? Optional.empty()
        : Optional.of(
            "it was " + how + " " + (names.isEmpty() ? "nobody" : String.join(", ", names)));
  }

  private static Stream<Approver> rebuilders(List<Approver> approvers) {
    return approvers.stream()
        .filter(
            one -> one.kind() == AgentKind.MACHINE && comment(one).startsWith(Rebuilders.COMMENT));
  }

  private static String comment(Approver approver) {
    return approver.comments().getOrDefault(approver.name(), "");
  }

  /** The comment names the node. One that serves two devices has still only one builder. */
  private static Optional<String> tooFewBuilds(Demand demand, List<Approver> approvers) {
    long count =
        Math.min(
            rebuilders(approvers).map(Approver::device).distinct().count(),
            rebuilders(approvers).map(Demands::comment).distinct().count());
    return count >= Integer.parseInt(demand.value())
        ? Optional.empty()
        : Optional.of("it shows the builds of " + Plural.count(count, "site"));
  }

  private static Optional<String> tooFewCompared(Demand demand, List<Approver> approvers) {
    if (approvers.stream().allMatch(one -> one.seen().isEmpty())) {
      return Optional.of(
          "its approvals do not say who compared, which they do from record version 6 on");
    }
    return tooFewPeople(
        demand,
        approvers.stream().filter(one -> one.seen().equals(Optional.of(Seen.MATCHED))).toList(),
        "compared it with their own copy");
  }

  private static Optional<String> tooFewPeople(
      Demand demand, List<Approver> approvers, String did) {
    // One person may have acted in two names at two devices, or two for one name.
    List<Approver> people =
        approvers.stream().filter(one -> one.kind() != AgentKind.MACHINE).toList();
    long count =
        Math.min(
            people.stream().map(Approver::name).distinct().count(),
            people.stream().flatMap(Demands::actors).distinct().count());
    return count >= Integer.parseInt(demand.value())
        ? Optional.empty()
        : Optional.of(Plural.count(count, "person", "people") + " " + did);
  }

  private static Stream<String> actors(Approver approver) {
    return approver.via().map(via -> via.by().stream()).orElse(Stream.of(approver.name()));
  }
}
