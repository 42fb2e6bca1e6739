package io.countersign.sheets.internal.documents;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Assembles and checks the group of requests that form a software release. Its files are approved
 * together, with one batch request for each key. Each batch's signed name has a hash over all the
 * batches, so one verified batch fixes the keys, lists and validity of all.
 *
 * @param parts in the order of their positions
 * @param warnings about requests of another origin that claim to belong to the release
 */
public record ReleaseGroup(List<SignedRequest> parts, List<String> warnings) {
  public static final String CHECK = "batch:release";

  /** Matches the headline of a batch that holds more than documents. */
  private static final Pattern NAMES_KINDS =
      Pattern.compile(
          "Batch: (a CI job asks |sign \\d+ items? \\()|(OpenPGP key|Revocation list): ");

  /**
   * Picks the release of a batch from the requests that a coordinator offers.
   *
   * @throws EvidenceException {@link #CHECK}, which names the missing, repeated or foreign parts
   */
  public static ReleaseGroup of(SignedRequest named, Collection<SignedRequest> candidates) {
    ReleasePart stated = claim(named);
    Map<Octets, SignedRequest> own = new LinkedHashMap<>(Map.of(named.id(), named));
    List<String> foreign = new ArrayList<>();
    for (SignedRequest one : candidates) {
      if (group(one).equals(group(named))) {
        own.putIfAbsent(one.id(), one);
      } else if (ReleasePart.of(one.request())
          .filter(part -> part.release().equals(stated.release()))
          .isPresent()) {
        foreign.add(
            "request %s claims to be part %d, but its requester, CI job, note or name differs, so it is left out"
                .formatted(one.id().hex(), claim(one).position()));
      }
    }
    List<String> problems = gaps(own.values(), stated.count());
    if (problems.isEmpty()) {
      try {
        return new ReleaseGroup(ReleasePart.whole(own.values()), List.copyOf(foreign));
      } catch (EvidenceException swapped) {
        problems.add("its id does not match, so one of these was swapped: " + labels(own.values()));
      }
    }
    problems.addAll(foreign);
    throw new EvidenceException(
        CHECK,
        stated.kind().word()
            + " "
            + stated.release()
            + " is not whole: "
            + String.join("; ", problems));
  }

  private static List<String> gaps(Collection<SignedRequest> batches, int count) {
    Map<Integer, List<SignedRequest>> byPosition =
        batches.stream().collect(Collectors.groupingBy(one -> claim(one).position()));
    List<String> problems = new ArrayList<>();
    for (int position = 1; position <= count; position++) {
      List<SignedRequest> found = byPosition.getOrDefault(position, List.of());
      if (found.size() != 1) {
        problems.add(
            "part %d of %d is %s"
                .formatted(
                    position, count, found.isEmpty() ? "missing" : "claimed by " + labels(found)));
      }
    }
    return problems;
  }

  private static String labels(Collection<SignedRequest> batches) {
    return batches.stream()
        .map(one -> "request %.12s (key %s)".formatted(one.id().hex(), one.request().key()))
        .collect(Collectors.joining(", "));
  }

  /**
   * Returns a value that is equal for the batches of a release; empty if the request claims none.
   */
  public static Optional<List<Object>> group(SignedRequest signed) {
    return ReleasePart.of(signed.request())
        .map(part ->
            List.of(
                part.kind(),
                part.release(),
                part.count(),
                part.after(),
                ReleasePart.origin(signed)));
  }

  /** Returns the place that a batch claims. */
  public static ReleasePart claim(SignedRequest batch) {
    return ReleasePart.of(batch.request())
        .orElseThrow(() -> new EvidenceException(CHECK, "the request is not part of a release"));
  }

  public String id() {
    return claim(parts.get(0)).release();
  }

  /** Returns "release" or "agenda". */
  public String word() {
    return claim(parts.get(0)).kind().word();
  }

  /** Returns the id of the release that the requester names as the previous round, or empty. */
  public String after() {
    return claim(parts.get(0)).after();
  }

  public List<String> keys() {
    return parts.stream().map(part -> part.request().key()).distinct().toList();
  }

  /**
   * Returns a release's title, followed by those headlines of its batches that name more than
   * documents. Any batch can call itself a release, which must not hide a certificate.
   */
  public static String withKinds(String title, Stream<String> headlines) {
    return Stream.concat(
            Stream.of(title),
            headlines.filter(one -> NAMES_KINDS.matcher(one).lookingAt()).distinct())
        .collect(Collectors.joining("; "));
  }

  public Headline headline() {
    return headline(parts.get(0));
  }

  /** Returns the title of a verified batch's release. It has no text that the requester chose. */
  public static Headline headline(SignedRequest batch) {
    if (ReleasePart.isAgenda(batch.request())) {
      return new Headline("Agenda", "from " + batch.request().requester());
    }
    Map<String, String> job = JobFacts.facts(batch);
    List<String> words = new ArrayList<>();
    words.add(job.getOrDefault("repository", "files from " + batch.request().requester()));
    Stream.of("tag", "branch", "ref")
        .filter(job::containsKey)
        .forEach(kind -> words.add(kind + " " + Headline.name(job.getOrDefault(kind, ""))));
    if (!claim(batch).after().isEmpty()) {
      words.add("further round");
    }
    return new Headline("Release", String.join(", ", words));
  }
}
