package io.countersign.admin.internal.approving;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.agent.internal.delegation.Authority;
import io.countersign.coordinator.internal.request.GrantUses;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.sheets.internal.ApprovalProgress;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.KeyNames;
import io.countersign.sheets.internal.Members;
import io.countersign.sheets.internal.RequestLinks;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.SeenText;
import io.countersign.sheets.internal.documents.BatchSummary;
import io.countersign.sheets.internal.documents.CopyComparison;
import io.countersign.sheets.internal.documents.FileClaim;
import io.countersign.sheets.internal.documents.KeySignatureReview;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The approval sheet: the facts that this machine verified, followed by the coordinator's claims.
 *
 * @param agent the approver in whose name the decision is made
 * @param authority present if the person acts for that approver
 * @param match present if the signature would cover the person's copy
 * @param follows by device, the verified approvers whom this person's approval follows
 * @param seen what an approval would state; absent until the document is checked
 * @param batch present if a batch was summarized
 * @param indexes those among the copies, each followed to its files
 */
public record Sheet(
    Ring ring,
    String agent,
    Optional<Authority> authority,
    Approver.VerifiedRequest asked,
    Optional<Review> review,
    Optional<CopyComparison> match,
    Map<String, List<String>> follows,
    Optional<Seen> seen,
    Optional<BatchSummary> batch,
    List<FollowedIndex> indexes) {
  static final String CLAIMS = "The rest is the coordinator's claim:";

  public static Sheet of(Approver person, Approver.VerifiedRequest asked) {
    return new Sheet(
        person.ring(),
        person.principal(),
        person.authority(),
        asked,
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        Optional.empty(),
        List.of());
  }

  public Sheet showing(Review content) {
    return new Sheet(
        ring, agent, authority, asked, Optional.of(content), match, follows, seen, batch, indexes);
  }

  public Sheet comparedBy(DocumentCheck check) {
    return new Sheet(
        ring,
        agent,
        authority,
        asked,
        review,
        check.match(),
        follows,
        Optional.of(check.seen()),
        check.batch(),
        check.indexes());
  }

  Sheet following(Map<String, List<String>> predecessors) {
    return new Sheet(
        ring, agent, authority, asked, review, match, predecessors, seen, batch, indexes);
  }

  Sheet about(Approver.VerifiedRequest later) {
    return new Sheet(ring, agent, authority, later, review, match, follows, seen, batch, indexes);
  }

  public RequestSummary summary() {
    return RequestSummary.of(asked, agent);
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>(headline().rows());
    lines.addAll(FollowedIndex.rows(indexes));
    warnings().forEach(warning -> lines.addAll(Review.warningRows(warning)));
    lines.addAll(RequesterLines.of(asked.signed()));
    lines.addAll(RequestLinks.of(asked.signed()).lines());
    lines.addAll(summary().signedLines());
    lines.addAll(linkLines());
    lines.addAll(contentLines());
    lines.addAll(summary().hashLines());
    lines.add(CLAIMS);
    lines.addAll(claimedLines());
    return lines;
  }

  static List<FollowedIndex> indexes(List<Sheet> batches) {
    return batches.stream().flatMap(batch -> batch.indexes.stream()).toList();
  }

  /** Returns the short form, if this is a large batch that was summarized. */
  public Optional<ShortSheet> shortForm() {
    return batch
        .filter(BatchSummary::isLarge)
        .map(large -> new ShortSheet(headline(), List.of(this), List.of()));
  }

  List<String> linkLines() {
    return linkedPerson()
        .map(name -> "linked to " + name + ", who controls that requester")
        .stream()
        .toList();
  }

  /** Returns the verified lines on the content, and on the approvals of it. */
  List<String> contentLines() {
    List<String> lines = new ArrayList<>(new FileClaim(request(), match).lines());
    review.ifPresent(content -> lines.addAll(content.lines()));

    lines.addAll(actingLines());
    if (!follows.isEmpty()) {
      lines.add("signs for " + String.join(", ", follows.keySet()));
    }
    if (!unlocks().isEmpty()) {
      lines.add(
          "unlocks   approving also unlocks the share of %s at %s%s"
              .formatted(
                  KeyNames.of(request().key()),
                  String.join(", ", unlocks()),
                  UnlockDocument.isRequested(request()) ? "" : ", for this request"));
    }
    lines.addAll(chainLines());
    lines.addAll(colleagueLines());
    return lines;
  }

  /** Returns the verified lines on the approvals, in words that several keys can share. */
  List<String> shortApprovalLines() {
    List<String> lines = new ArrayList<>(actingLines());
    if (!unlocks().isEmpty()) {
      lines.add("unlocks   approving also unlocks shares at " + String.join(", ", unlocks()));
    }
    follows.values().stream()
        .filter(chain -> !chain.isEmpty())
        .distinct()
        .forEach(chain -> lines.add("follows   " + String.join(", then ", chain) + ", verified"));
    lines.addAll(colleagueLines());
    return lines;
  }

  private List<String> actingLines() {
    return authority.stream()
        .map(right ->
            "acting    "
                + right.acting().text()
                + (right.need() > 1 ? "; " + right.need() + " delegates must sign" : ""))
        .toList();
  }

  private List<String> colleagueLines() {
    List<String> lines = new ArrayList<>();
    comments()
        .forEach(
            (author, text) -> lines.add("comment   " + author + " says: " + SafeText.quoted(text)));
    SeenText.lines(seenByOthers()).forEach(line -> lines.add("seen      " + line));
    return lines;
  }

  List<String> claimedLines() {
    List<String> lines = new ArrayList<>(standing().lines());
    lines.addAll(summary().claimedLines());
    if (GrantUses.isUse(asked.shown().view())) {
      lines.add("unseen    " + GrantUses.UNSEEN);
    }
    GrantUses.of(asked.shown().view()).ifPresent(uses -> lines.add("used      " + uses));
    String decision = summary().decision();
    if (!asked.shown().view().over()
        && !decision.equals(RequestSummary.REFUSED)
        && Authority.isEntitled(ring, agent, request())) {
      if (decision.equals(RequestSummary.OPEN)) {
        lines.add("approving " + approving());
      }
      lines.add("refusing  " + refusing());
    }
    return lines;
  }

  /**
   * Returns what a person reads just before they confirm: the act, their check, refusals, the
   * effect.
   */
  public List<String> confirmation() {
    List<String> lines = new ArrayList<>(headline().rows());
    lines.addAll(FollowedIndex.summaries(indexes));
    lines.addAll(checkLines());
    lines.addAll(standing().refusalLines());
    lines.add(approvingSentence());
    return lines;
  }

  String approvingSentence() {
    String effect = approving();
    return Character.toUpperCase(effect.charAt(0)) + effect.substring(1) + ".";
  }

  /** Says how far the person has checked the bytes to be signed. */
  public List<String> checkLines() {
    RequestKind kind = RequestKind.of(request());
    if (kind == RequestKind.GRANT) {
      return List.of(
          "NOT COMPARED: nobody will see the documents that are signed under this grant.");
    }
    if (ReleasePart.isAgenda(request()) && stated() == Seen.SHOWN) {
      return List.of(
          "Every item is shown. Compare each fingerprint with one that its owner gave you.");
    }
    boolean batch = kind == RequestKind.BATCH;
    boolean files = batch || kind.signsFiles();
    return switch (stated()) {
      case MATCHED ->
          List.of(
              (batch ? "Your copies match." : "Your copy matches.")
                  + " A copy from the requester's own build shows only that the two are equal.");
      case SHOWN ->
          files
              ? List.of(
                  batch
                      ? "Not every entry was compared with a copy. Those that were not are shown whole."
                      : "No copy was compared. The whole content is shown.")
              : List.of();
      case NOTHING ->
          files
              ? List.of(
                  "NOT COMPARED: nothing ties these bytes to a file that you checked.",
                  wayToCheck(batch))
              : List.of(
                  "NOT COMPARED, and not shown whole"
                      + (isCut() ? ": add --full to see it all." : "."));
    };
  }

  private String wayToCheck(boolean batch) {
    return SpokenDigest.suits(request())
        ? "You rely on whoever gave you the digest."
        : "The requester can name one file and have another signed: compare yours with --document "
            + (batch ? "DIRECTORY." : "FILE.");
  }

  private boolean isCut() {
    return review.filter(Review::cut).isPresent();
  }

  /** Returns what an approval of this sheet states. */
  public Seen stated() {
    return seen.orElse(Seen.NOTHING);
  }

  private Map<String, Seen> seenByOthers() {
    return EarlierApprovals.of(ring, asked).seen();
  }

  /** Returns what a refusal does, as the predicate of a sentence. */
  public String refusing() {
    return effects().ofRefusing();
  }

  String approving() {
    return authority
            .filter(right -> right.need() > 1)
            .map(right -> "once " + right.need() + " delegates have signed, ")
            .orElse("")
        + effects().ofApproving();
  }

  private Effects effects() {
    return new Effects(ring, request(), asked.shown().view(), agent);
  }

  Headline headline() {
    return review.flatMap(Review::headline).orElseGet(() -> Headline.of(request()));
  }

  private Map<String, String> comments() {
    return EarlierApprovals.of(ring, asked).comments();
  }

  List<String> chainLines() {
    return follows.entrySet().stream()
        .filter(chain -> !chain.getValue().isEmpty())
        .map(chain ->
            chain.getValue().stream()
                .map(name -> Members.label(ring.policy(), name))
                .collect(
                    Collectors.joining(
                        ", then ", "follows   ", " at " + chain.getKey() + ", verified")))
        .toList();
  }

  public ObjectNode json() {
    ObjectNode json = json(summary()).put("requesterPerson", linkedPerson().orElse(""));
    review.ifPresent(content -> json.putPOJO("content", content));
    boolean confirmed = new FileClaim(request(), match).isConfirmed();
    NamedFile.of(request())
        .ifPresent(file -> json.putPOJO("file", file).put("fileConfirmed", confirmed));
    authority.ifPresent(right -> json.put("for", agent).put("acting", right.acting().text()));
    seen.ifPresent(own -> json.put("seen", own.label()));
    if (!indexes.isEmpty()) {
      json.putPOJO("indexes", indexes.stream().distinct().map(FollowedIndex::json).toList());
    }
    seenByOthers()
        .forEach((name, said) -> json.withObjectProperty("seenBy").put(name, said.label()));
    return json.putPOJO("headline", headline())
        .put("note", request().note())
        .putPOJO("links", RequestLinks.of(asked.signed()))
        .putPOJO("comments", comments())
        .putPOJO("warnings", warnings())
        .putPOJO("follows", follows)
        .putPOJO("unlocks", unlocks())
        .putPOJO("claimed", standing());
  }

  public static ObjectNode json(RequestSummary summary) {
    return Json.read("sheet", Json.write(summary), ObjectNode.class);
  }

  /** Returns the person's devices whose shares their card would help to open. */
  private List<String> unlocks() {
    return ring.registrations(agent).stream()
        .map(Ring.Agent::device)
        .filter(asked.offers()::containsKey)
        .filter(device -> authority.filter(Authority::isPlain).isEmpty())
        .toList();
  }

  private SigningRequest request() {
    return asked.signed().request();
  }

  private Optional<String> linkedPerson() {
    return ring.policy()
        .requester(request().requester())
        .map(AccessPolicy.Requester::person)
        .filter(name -> !name.isEmpty());
  }

  List<String> nameWarnings() {
    List<String> warnings =
        new ArrayList<>(SafeText.warnings("the document's name", request().name()));
    String file = NamedFile.nameOf(request());
    if (!request().name().startsWith(file)) {
      warnings.addAll(SafeText.warnings("the file's name", file));
    }
    return warnings;
  }

  public List<String> warnings() {
    List<String> warnings = new ArrayList<>(nameWarnings());
    review.ifPresent(content -> warnings.addAll(content.warnings()));
    if (review.filter(content -> !content.kind().equals("unseen")).isEmpty()) {
      warnings.addAll(KeySignatureReview.unshown(request()));
    }
    return warnings;
  }

  ApprovalProgress standing() {
    return ApprovalProgress.of(ring, request(), asked.shown().view());
  }
}
