package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The place of a batch in a release, which has one batch for each key. The batch's signed name
 * states it, so a device needs no other batch. It is a claim until {@link #whole} accepts it. The
 * batches of a meeting's agenda are joined in the same way.
 *
 * @param release the id, a hash over all of the batches
 * @param position from 1 to {@code count}
 * @param after the id of the release that the requester names as the previous round, or empty
 */
public record ReleasePart(Kind kind, String release, int position, int count, String after) {
  public static final int MAX_PARTS = 16;
  public static final int ID_BYTES = 16;

  private static final Pattern NAME =
      Pattern.compile(
          "(release|agenda) ([0-9a-f]{32}) part ([1-9][0-9]?) of ([1-9][0-9]?)(?: after ([0-9a-f]{32}))?");

  /** The kinds of joined batches. {@link BatchRule} keeps their entries apart. */
  public enum Kind {
    /** Files. */
    RELEASE,
    /** Signatures over OpenPGP keys, and CRLs. */
    AGENDA;

    /** Returns the word that begins the name of each batch. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Creates a place in a release of files. */
  public ReleasePart(String release, int position, int count, String after) {
    this(Kind.RELEASE, release, position, count, after);
  }

  /** Returns true if a request claims to be a batch of an agenda. */
  public static boolean isAgenda(SigningRequest request) {
    return of(request).filter(part -> part.kind == Kind.AGENDA).isPresent();
  }

  /** Returns the place that a request claims, if any. */
  public static Optional<ReleasePart> of(SigningRequest request) {
    return of(request.purpose(), request.name());
  }

  /** As the other overload, for a summary of a request. */
  public static Optional<ReleasePart> of(String purpose, String name) {
    Matcher found = NAME.matcher(name);
    if (RequestKind.of(purpose) != RequestKind.BATCH || !found.matches()) {
      return Optional.empty();
    }
    return Optional.of(
            new ReleasePart(
                Kind.valueOf(found.group(1).toUpperCase(Locale.ROOT)),
                found.group(2),
                Integer.parseInt(found.group(3)),
                Integer.parseInt(found.group(4)),
                found.group(5) == null ? "" : found.group(5)))
        .filter(part -> part.kind == Kind.RELEASE || part.after.isEmpty())
        .filter(part -> part.position <= part.count && part.count <= MAX_PARTS);
  }

  /**
   * Returns the id of the release of these batches, in this order. It leaves out their names, and
   * their nonces, which a CI job derives from the names.
   */
  public static String id(List<SignedRequest> batches, String after) {
    StringBuilder text = new StringBuilder("countersign/release\n" + after + "\n");
    for (SignedRequest batch : batches) {
      SigningRequest one = batch.request();
      text.append(
          "%s %s %s %s %s %s %s %s\n"
              .formatted(
                  one.key(),
                  one.requester(),
                  one.alg(),
                  one.digest(),
                  one.size(),
                  one.notBefore(),
                  one.notAfter(),
                  JobFacts.facts(batch).getOrDefault("run", "")));
    }
    Octets hash = Octets.of(text.toString().getBytes(StandardCharsets.UTF_8)).sha256();
    return hash.hex().substring(0, 2 * ID_BYTES);
  }

  /**
   * Returns verified requests in the order of their positions.
   *
   * @throws EvidenceException {@code batch:release} unless they are exactly the batches of one
   *     release, with one requester, CI job and note
   */
  public static List<SignedRequest> whole(Collection<SignedRequest> batches) {
    check(
        !batches.isEmpty() && batches.stream().allMatch(one -> of(one.request()).isPresent()),
        "a request is not part of a release");
    List<SignedRequest> sorted =
        batches.stream().sorted(Comparator.comparingInt(one -> claim(one).position)).toList();
    SignedRequest first = sorted.get(0);
    ReleasePart stated = claim(first);
    check(
        sorted.stream().allMatch(one -> claim(one).release.equals(stated.release)),
        "the batches belong to different releases");
    check(
        sorted.size() == stated.count,
        "the release has " + stated.count + " batches, not " + sorted.size());
    String id = id(sorted, stated.after);
    for (int i = 0; i < sorted.size(); i++) {
      SignedRequest one = sorted.get(i);
      check(
          claim(one).equals(new ReleasePart(stated.kind, id, i + 1, stated.count, stated.after)),
          "the release's id is not that of these batches");
      check(origin(one).equals(origin(first)), "the batches differ in requester, CI job or note");
    }
    return sorted;
  }

  /** Returns the name for the batch's request. */
  public String name() {
    return "%s %s part %s of %s%s"
        .formatted(kind.word(), release, position, count, after.isEmpty() ? "" : " after " + after);
  }

  private static ReleasePart claim(SignedRequest batch) {
    return of(batch.request()).orElseThrow();
  }

  /** Returns the requester, note and CI run, which all batches of a release share. */
  public static List<Object> origin(SignedRequest batch) {
    // Any job of the run may finish a release that another began.
    Map<String, String> run = new HashMap<>(JobFacts.facts(batch));
    run.remove(JobFacts.REUSABLE_WORKFLOW);
    return List.of(batch.request().requester(), batch.request().note(), run);
  }

  private static void check(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("batch:release", detail);
    }
  }
}
