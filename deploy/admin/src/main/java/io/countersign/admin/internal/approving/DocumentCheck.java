package io.countersign.admin.internal.approving;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.InputFile;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.client.internal.openpgp.AptReleaseDates;
import io.countersign.deploy.client.Document;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.changes.PolicyReview;
import io.countersign.sheets.internal.documents.AgendaReview;
import io.countersign.sheets.internal.documents.BatchSummary;
import io.countersign.sheets.internal.documents.CopyComparison;
import io.countersign.sheets.internal.documents.FileClaim;
import io.countersign.sheets.internal.documents.JobKeySignature;
import io.countersign.sheets.internal.documents.MandateReview;
import io.countersign.sheets.internal.documents.Reviewer;
import io.countersign.sheets.internal.documents.WholeContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The verification and review of one request's document: the enclosed one, or the approver's own
 * copy.
 */
public final class DocumentCheck {
  static final String NEEDS_DIRECTORY =
      "the request is a batch: give --document the directory of your copies";

  private final String document;
  private final boolean full;
  private final boolean summarize;
  private Set<String> texts = Set.of();
  private IndexFollower follower;
  private boolean inRelease;
  private List<FollowedIndex> indexes = List.of();
  private Optional<BatchSummary> batch = Optional.empty();

  /** Present once the own copy is known to be what the signed bytes were made from. */
  private Optional<CopyComparison> match = Optional.empty();

  /** The matches of a batch's entries with the own copies, by slot. */
  private Map<Integer, CopyComparison> confirmed = Map.of();

  private Seen seen = Seen.NOTHING;

  /**
   * @param document the own copy, a directory of copies for a batch, or empty for none
   * @param full whether the review shows long values whole
   */
  public DocumentCheck(String document, boolean full) {
    this(document, full, /* summarize= */ false);
  }

  /**
   * @param summarize whether a batch is also summarized for a {@link ShortSheet}
   */
  public DocumentCheck(String document, boolean full, boolean summarize) {
    this.summarize = summarize;
    this.document = document;
    this.full = full;
    this.follower = new IndexFollower(Optional.empty(), full);
  }

  /** Returns a check for an approver who confirms these texts, if they are signed beside a copy. */
  public DocumentCheck confirming(Collection<String> signedTexts) {
    DocumentCheck check = new DocumentCheck(document, full, summarize);
    check.texts =
        signedTexts.stream().map(text -> text.replace('\t', ' ')).collect(Collectors.toSet());
    check.follower = follower;
    check.inRelease = inRelease;
    return check;
  }

  /** Returns a check that compares indexes with those that are published at a URL or directory. */
  public DocumentCheck since(Optional<String> published) {
    DocumentCheck check = again();
    check.follower = new IndexFollower(published, full);
    return check;
  }

  /**
   * Returns a check for the batches of a release, which knows the results of its previous round.
   */
  DocumentCheck forRelease(ReleaseBatches batches) throws IOException, InterruptedException {
    DocumentCheck check = again();
    Optional<Path> directory = directory();
    check.follower =
        follower.with(
            directory.filter(EarlierResults::areIn).isPresent()
                ? EarlierResults.in(directory.get(), PreviousRound.entries(batches))
                : Optional.empty());
    check.inRelease = true;
    return check;
  }

  IndexFollower follower() {
    return follower;
  }

  /** Returns the indexes among the copies that have matched. */
  List<FollowedIndex> indexes() {
    return indexes;
  }

  /** Returns a check of another request against the same copies. */
  DocumentCheck again() {
    return confirming(texts);
  }

  static AdminException unconfirmedText(String findings) {
    return new AdminException(
        Reason.LOCAL,
        findings
            + ".\nNothing is signed, because verifiers would show that text as yours. If it is right, add --signed-text TEXT for each; if not, refuse the request");
  }

  /** Returns the directory of the own copies, if one is named. */
  Optional<Path> directory() {
    return document.isEmpty() || isGiven() ? Optional.empty() : Optional.of(Path.of(document));
  }

  /**
   * Returns the verified document, if the approver or the coordinator has it and it is not too
   * large.
   */
  public Optional<Octets> available(Approver person, Approver.VerifiedRequest asked)
      throws IOException, InterruptedException {
    if (isGiven()) {
      return ownCopy(person, asked);
    }
    return asked.shown().content() ? Optional.of(person.content(asked)) : Optional.empty();
  }

  /** Verifies the document, and returns it unless it is the person's own copy and too large. */
  Optional<Octets> required(Approver person, Approver.VerifiedRequest asked)
      throws IOException, InterruptedException {
    if (isGiven()) {
      return ownCopy(person, asked);
    }
    SigningRequest request = asked.signed().request();
    if (!asked.enclosesDocument() || FileClaim.needsCopy(request)) {
      throw new AdminException(
          Reason.LOCAL,
          "only the document's digest was sent: "
              + (SpokenDigest.suits(request)
                  ? SpokenDigest.ADVICE
                  : "name your own copy with --document FILE"));
    }
    Octets content = person.content(asked);
    if (document.isEmpty() && RequestKind.of(request) == RequestKind.BATCH) {
      BatchCopies.requireNoneNeeded(mandate(asked, content));
    }
    return Optional.of(content);
  }

  /** Tells whether a file or a directory is named. */
  boolean namesCopies() {
    return !document.isEmpty();
  }

  /** Tells whether a file is named. A directory holds a batch's documents, and not its list. */
  boolean isGiven() {
    return !document.isEmpty() && !Files.isDirectory(Path.of(document));
  }

  /**
   * Checks that the request is for the person's own copy, as it is or in a signature format.
   *
   * @return the bytes to be signed, unless they are too large or were not sent
   */
  private Optional<Octets> ownCopy(Approver person, Approver.VerifiedRequest verified)
      throws IOException, InterruptedException {
    try (InputFile file = InputFile.of(new DocumentSource(document))) {
      return compare(person, verified, file.path());
    }
  }

  private Optional<Octets> compare(Approver person, Approver.VerifiedRequest verified, Path file)
      throws IOException, InterruptedException {
    SigningRequest asked = verified.signed().request();
    Optional<Octets> content = Optional.empty();
    if (Files.size(file) <= Wire.MAX_CONTENT) {
      Document own =
          new DocumentSource(file.toString()).read(List.of(asked.algorithm().hashAlgorithm()));
      content =
          own.content().filter(bytes -> asked.matches(own.size(), own.digest(asked.algorithm())));
    }
    if (content.isEmpty() && RequestKind.of(asked) == RequestKind.BATCH) {
      throw new AdminException(Reason.LOCAL, NEEDS_DIRECTORY);
    }
    if (content.isEmpty() && verified.enclosesDocument()) {
      content = Optional.of(person.content(verified));
    }
    KeyFacts key = keyOf(person, asked);
    Optional<Octets> signed = content;
    CopyComparison found =
        AptReleaseDates.asStated(
            asked, file, dated -> CopyComparison.of(asked, key, signed, dated, texts::contains));
    if (found.lacksOnlyText()) {
      throw unconfirmedText(document + ": " + found.detail());
    }
    if (found.verdict() == CopyComparison.Verdict.DIFFERS) {
      throw new AdminException(
          Reason.INTEGRITY,
          document
              + " "
              + found.detail()
              + " of the request"
              + found.because()
              + IndexFollower.hint(file)
              + ": nothing is signed");
    }
    if (found.verdict() == CopyComparison.Verdict.UNKNOWN) {
      throw new AdminException(
          Reason.LOCAL,
          "%s cannot be compared with the request: %s. %s"
              .formatted(document, found.detail(), otherWay(verified)));
    }
    Path copy = file.toAbsolutePath().resolveSibling("").toRealPath().resolve(file.getFileName());
    indexes =
        follower.follow(asked, key.publicKey(), IndexFollower.repositoryOf(copy), copy).stream()
            .toList();
    match = Optional.of(found);
    return content;
  }

  private static String otherWay(Approver.VerifiedRequest asked) {
    SigningRequest request = asked.signed().request();
    if (SpokenDigest.suits(request)) {
      return "To decide without it, give --digest HEX instead";
    }
    return asked.enclosesDocument() && !FileClaim.needsCopy(request)
        ? "To decide without it, leave out --document"
        : "It needs a copy: ask the requester which file and which release of Countersign they used";
  }

  /** Returns the result of the comparison, once the own copy has matched. */
  public Optional<CopyComparison> match() {
    return match;
  }

  static KeyFacts keyOf(Approver person, SigningRequest asked) throws InterruptedException {
    Ring.KeySet key =
        person
            .ring()
            .key(asked.key())
            .orElseThrow(
                () -> new AdminException(Reason.REFUSED, "the ring has no key " + asked.key()));
    return KeyFacts.of(
        person.ring(),
        key,
        key.record().imported() ? person.inbox().openPgpCertificate(key.name()) : Optional.empty());
  }

  /**
   * @param content the document, already checked against the request
   */
  public Review review(Approver person, Approver.VerifiedRequest asked, Optional<Octets> content)
      throws IOException, InterruptedException {
    Review review =
        JobKeySignature.addTo(ofDocument(person, asked, content), asked.signed(), content);
    SigningRequest request = asked.signed().request();
    if (RequestKind.of(request) != RequestKind.BATCH) {
      seen = seenAlone(person.ring(), request, content, review);
    }
    if (content.isEmpty()) {
      return review;
    }
    PolicyReview policies = PolicyReview.of(person.ring(), review, content.get());
    PolicyTexts texts = sha256 -> person.inbox().attachment(sha256);
    return policies.addTo(review, texts.neededBy(policies));
  }

  /** Fails if copies are named, and {@link #review} found more than they confirm. */
  void requireCompared(Ring ring, Approver.VerifiedRequest asked, Optional<Octets> content) {
    if (isGiven()) {
      ComparedOnly.requireFile(asked.signed().request(), content);
    } else if (directory().isPresent() && content.isPresent()) {
      ComparedOnly.requireEntries(
          mandate(asked, content.get()),
          confirmed,
          ring.policy().limits(asked.signed().request().key()));
    }
  }

  /** Fails if the copy confirms only a part of a request, which must then be approved alone. */
  public void requireWhole(Approver.VerifiedRequest asked) {
    match.ifPresent(found -> ComparedOnly.requireWhole(asked.signed().request(), found));
  }

  /** Returns how far {@link #review} has checked the bytes to be signed. */
  Seen seen() {
    return seen;
  }

  Optional<BatchSummary> batch() {
    return batch;
  }

  private Seen seenAlone(
      Ring ring, SigningRequest request, Optional<Octets> content, Review review) {
    if (isRebuilt(request, match.isPresent())) {
      return Seen.MATCHED;
    }
    return content.filter(bytes -> WholeContent.isShown(ring, request, bytes, review)).isPresent()
        ? Seen.SHOWN
        : Seen.NOTHING;
  }

  /** Returns the weakest statement over the entries. */
  static Seen seenInBatch(Ring ring, Mandate batch, Map<Integer, CopyComparison> confirmed) {
    Seen weakest = Seen.MATCHED;
    for (int slot = 0; slot < batch.entries().size(); slot++) {
      if (!isRebuilt(batch.entries().get(slot), confirmed.containsKey(slot))) {
        weakest =
            weakest.weaker(MandateReview.isShown(ring, batch, slot) ? Seen.SHOWN : Seen.NOTHING);
      }
    }
    return weakest;
  }

  /** A CSR or a package that matches accounts for only a part of a certificate or a licence. */
  private static boolean isRebuilt(SigningRequest request, boolean matches) {
    return matches && RequestKind.of(request).signsFiles();
  }

  private Review ofDocument(
      Approver person, Approver.VerifiedRequest asked, Optional<Octets> content)
      throws IOException, InterruptedException {
    SigningRequest request = asked.signed().request();
    boolean copies = !document.isEmpty() && !isGiven();
    if (copies && (content.isEmpty() || RequestKind.of(request) != RequestKind.BATCH)) {
      throw new AdminException(
          Reason.LOCAL, document + " is a directory, and the request is no batch: name a file");
    }
    if (content.isPresent() && Mandate.isMandate(request)) {
      Mandate mandate = mandate(asked, content.get());
      if (copies) {
        BatchCopies.Confirmed found =
            BatchCopies.confirm(
                person.ring(),
                mandate,
                keyOf(person, request),
                Path.of(document),
                texts,
                full || summarize,
                inRelease
                    ? follower
                    : follower.with(EarlierResults.in(Path.of(document), List.of())));
        confirmed = found.bySlot();
        indexes = found.indexes();
      }
      seen = seenInBatch(person.ring(), mandate, confirmed);
      if (ReleasePart.isAgenda(request)) {
        return ofAgenda(person, asked, mandate);
      }
      if (summarize && RequestKind.of(request) == RequestKind.BATCH) {
        batch = Optional.of(BatchSummary.of(person.ring(), mandate, confirmed));
      }
      return MandateReview.of(person.ring(), mandate, confirmed, full);
    }
    if (match.isPresent() && RequestKind.of(request) != RequestKind.CRL) {
      return match
          .get()
          .addTo(
              content
                  .map(bytes -> Reviewer.review(person.ring(), request, bytes, full))
                  .orElseGet(() -> Review.unseen("too large to show")));
    }
    if (content.isPresent() && RequestKind.of(request) == RequestKind.CRL) {
      return Reviewer.reviewCrl(
          person.ring(), request, content.get(), person.crlContext(asked), full);
    }
    return content
        .map(bytes -> Reviewer.review(person.ring(), request, bytes, full))
        .orElseGet(() ->
            Review.unseen(
                isGiven()
                    ? "too large to show; your copy has the request's digest"
                    : "not seen: "
                        + (SpokenDigest.suits(request)
                            ? SpokenDigest.ADVICE
                            : "check your own copy with --document FILE")));
  }

  /** Reviews a batch of an agenda, with the key's last CRL or certificate to compare it with. */
  private static Review ofAgenda(Approver person, Approver.VerifiedRequest asked, Mandate batch)
      throws InterruptedException {
    boolean hasCrl =
        batch.entries().stream().anyMatch(entry -> RequestKind.of(entry) == RequestKind.CRL);
    Optional<Octets> earlier =
        hasCrl
            ? person.inbox().newestCrl(asked.signed().id().hex())
            : person.inbox().openPgpCertificate(asked.signed().request().key());
    try {
      return AgendaReview.of(person.ring(), batch, earlier);
    } catch (EvidenceException e) {
      throw Approver.unsigned(e);
    }
  }

  private static Mandate mandate(Approver.VerifiedRequest asked, Octets content) {
    try {
      return Mandate.of(asked.signed(), content);
    } catch (EvidenceException e) {
      throw new AdminException(
          Reason.REFUSED,
          "the request cannot be approved: " + SafeText.line(String.valueOf(e.getMessage())));
    }
  }
}
