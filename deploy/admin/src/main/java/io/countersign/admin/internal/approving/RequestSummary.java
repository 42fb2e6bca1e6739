package io.countersign.admin.internal.approving;

import io.countersign.client.internal.CheckCodes;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.ceremony.HashWords;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.KeyNames;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.documents.ReleaseGroup;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The summary of a request that an approver sees before deciding.
 *
 * @param digest hash of the document, in hex
 * @param words the digest as words, for reading aloud
 * @param notAfter expiry in epoch seconds
 * @param decision this approver's decision: {@code open}, {@code approved} or {@code refused}
 * @param missing what the request is waiting for, or empty
 */
public record RequestSummary(
    String id,
    String name,
    long size,
    String digest,
    String words,
    String key,
    String purpose,
    String algorithm,
    String requester,
    long notAfter,
    String state,
    String decision,
    String missing) {
  private static final int LONGEST_CLAIM = 600;

  static final String OPEN = "open";
  static final String APPROVED = "approved";
  static final String REFUSED = "refused";

  /** Summarizes a request whose requester signature was verified. */
  static RequestSummary of(Approver.VerifiedRequest asked, String agent) {
    SigningRequest request = asked.signed().request();
    RequestView view = asked.shown().view();
    return new RequestSummary(
        asked.signed().id().hex(),
        request.name(),
        request.size(),
        request.digest(),
        words(request.digest()),
        request.key(),
        request.purpose(),
        request.alg(),
        request.requester(),
        request.notAfter(),
        view.state(),
        decision(view, agent),
        why(view));
  }

  /** Summarizes a request as the coordinator reports it, without verification. */
  static RequestSummary of(RequestView view, String agent, Ring ring) {
    return new RequestSummary(
        view.id(),
        view.name(),
        view.size(),
        view.digest(),
        words(view.digest()),
        view.key(),
        ring.key(view.key()).map(key -> key.record().purpose()).orElse(""),
        view.algorithm(),
        view.requester(),
        view.notAfter(),
        view.state(),
        decision(view, agent),
        why(view));
  }

  private static String words(String digest) {
    return String.join("-", HashWords.of(Octets.ofHex(digest)));
  }

  private static String decision(RequestView view, String agent) {
    if (view.people().approved().contains(agent)) {
      return APPROVED;
    }
    boolean refused = view.people().declined().stream().anyMatch(no -> no.agent().equals(agent));
    return refused ? REFUSED : OPEN;
  }

  private static String why(RequestView view) {
    return view.reason().isEmpty() ? view.missing() : view.reason();
  }

  /** Returns the lines that the requester's signature covers. */
  List<String> signedLines() {
    return Stream.of(
            "asked by  " + requester + ", valid until " + Instant.ofEpochSecond(notAfter),
            "document  "
                + (isRecord() ? "a configuration record named " : "")
                + name
                + ", "
                + length(),
            "key       "
                + (key.equals(RingRecord.SWA) ? KeyNames.of(key) : key + " (" + purpose + ")")
                + ", "
                + algorithm)
        .map(SafeText::line)
        .toList();
  }

  private boolean isRecord() {
    return key.equals(RingRecord.SWA) && name.matches("record-[0-9]+-of-.+");
  }

  List<String> hashLines() {
    return Stream.of("request   " + id, "digest    " + digest, "in words  " + words)
        .map(SafeText::line)
        .toList();
  }

  /** Returns the lines that rest on the coordinator's word. */
  List<String> claimedLines() {
    return List.of(
        "state     " + progress(),
        "you       " + (decision.equals(OPEN) ? "have not decided" : decision));
  }

  String progress() {
    return explained(stateText());
  }

  /** Says in a sentence what becomes of the request after a decision. */
  public String outlook() {
    return explained(
        switch (state) {
          case RequestView.COLLECTING -> "it needs more approvals";
          case RequestView.WAITING, RequestView.SIGNING ->
              "it has all its approvals, and the devices do the rest";
          default -> "it is " + stateText();
        });
  }

  private String explained(String text) {
    String code = state.equals(RequestView.REFUSED) ? CheckCodes.ofRefusal(missing) : "";
    String why = code.isEmpty() ? missing : missing.substring(code.length() + ": ".length());
    return SafeText.line(text + (why.isEmpty() ? "" : ": " + why), LONGEST_CLAIM);
  }

  /** A grant that was ended early has the state of a refused request. */
  private String stateText() {
    return RequestKind.of(purpose) == RequestKind.GRANT && state.equals(RequestView.REFUSED)
        ? "ended"
        : state;
  }

  private String length() {
    return size == SigningRequest.SIZE_UNKNOWN ? "size unknown" : size + " bytes";
  }

  /** Formats the summary as one line of a list. */
  String line(Optional<Headline> headline, Optional<NamedFile> file) {
    String plain = NamedFile.plain(name);
    String lead =
        headline
            .map(one ->
                (isRecord() && one.kind().equals(Headline.RING_CHANGE))
                        || one.text().endsWith(" " + plain)
                        || one.text().endsWith(SafeText.quoted(plain))
                    ? one.text()
                    : one.text() + "; " + plain)
            .orElse(plain);
    // In most formats, the signed bytes are far fewer than the file's.
    String extent =
        file.filter(one -> one.size() >= 0)
            .map(one -> one.size() + " bytes")
            .orElseGet(() -> plain.equals(name) || size < 0 ? length() : length() + " to sign");
    return line(lead, extent, KeyNames.of(key));
  }

  /** Formats the line for the release that this batch belongs to. */
  String line(ReleaseGroup release, List<Headline> batches) {
    int count = release.parts().size();
    return line(
        ReleaseGroup.withKinds(release.headline().text(), batches.stream().map(Headline::text)),
        Plural.count(count, "batch", "batches"),
        ReleaseSheet.keys(release.keys()));
  }

  private String line(String lead, String extent, String keys) {
    return SafeText.line(
        "%s  %-8s  %s, %s, %s, asked by %s, until %s, %s"
            .formatted(
                id,
                decision,
                lead,
                extent,
                keys,
                requester,
                Instant.ofEpochSecond(notAfter),
                stateText()));
  }
}
