package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.client.RequestStatus;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.MayLack;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Asks for, lists, chooses and ends a requester's grants. */
public final class Grants {
  /** Stands for a grant's id, and means any usable grant for the key and purpose. */
  public static final String ANY = "any";

  private static final String PATH = "/v1/requests/";
  private static final int HALF_NONCE = 16;

  private Grants() {}

  /**
   * The terms that a requester asks for.
   *
   * @param from the start; if empty, the time at which the request is made
   */
  public record Spec(
      String key,
      List<String> purposes,
      int count,
      Optional<Instant> from,
      Duration validity,
      String note) {
    private List<String> parameters() {
      return List.of(
          Grant.PURPOSE,
          key,
          String.join(",", purposes),
          Integer.toString(count),
          from.map(Instant::toString).orElse(""),
          validity.toString());
    }

    /** Returns the terms for a request that is made at a time, in seconds since 1970. */
    private Grant terms(String requester, long made) {
      long start = from.map(Instant::getEpochSecond).orElse(made);
      return new Grant(
          Grant.VERSION,
          key,
          requester,
          purposes,
          Math.max(start, made),
          start + validity.toSeconds(),
          count);
    }
  }

  /**
   * A grant that has not ended, as the coordinator reports it. Times are seconds since 1970.
   *
   * @param holdsDocument true if the document that was asked about already has a slot
   */
  public record Listed(
      String id,
      String key,
      List<String> purposes,
      long notBefore,
      long notAfter,
      int count,
      int used,
      boolean holdsDocument,
      String state,
      String missing) {
    /** Returns why the grant cannot cover a request now. */
    Optional<String> objection(SigningRequest request, Instant now) {
      if (!key.equals(request.key()) || !purposes.contains(request.purpose())) {
        return Optional.of(
            "is for key "
                + key
                + " and "
                + String.join(", ", purposes)
                + ", not for key "
                + request.key()
                + " and "
                + request.purpose());
      }
      if (now.getEpochSecond() >= notAfter) {
        return Optional.of("expired at " + Instant.ofEpochSecond(notAfter));
      }
      if (!state.equals("approved")) {
        return Optional.of("is not approved: " + missing);
      }
      if (Math.min(now.getEpochSecond() + SignedRequest.CLOCK_SKEW_SECONDS, request.notAfter() - 1)
          < notBefore) {
        return Optional.of("starts at " + Instant.ofEpochSecond(notBefore));
      }
      return used >= count && !holdsDocument
          ? Optional.of("is used up, " + used + " of " + count)
          : Optional.empty();
    }
  }

  /**
   * @param tag absent if the coordinator takes no conditions
   */
  @MayLack("tag")
  record Listing(List<Listed> grants, @Nullable String tag) {
    /** Chooses for a document that no grant holds, whichever one this list was made for. */
    Optional<Listed> chooseAgain(String wanted, SigningRequest request, Instant now) {
      List<Listed> named = named(wanted);
      if (!wanted.equals(ANY) && named.size() != 1) {
        return Optional.empty();
      }
      return named.stream()
          .filter(grant -> grant.used() < grant.count() && grant.objection(request, now).isEmpty())
          .findFirst();
    }

    private List<Listed> named(String wanted) {
      String id = wanted.equals(ANY) ? "" : digits(wanted);
      return grants.stream().filter(grant -> grant.id().startsWith(id)).toList();
    }
  }

  private record Sent(String request) {}

  /**
   * Asks for a grant and waits for its approval. While it waits, the same call resumes it.
   *
   * @throws EvidenceException if the spec is not a possible grant
   */
  public static Reply ask(RingAccess access, Spec spec, Duration wait, Consumer<Answer> seen)
      throws IOException, InterruptedException {
    SignedRequest request =
        access.pending().of(spec.parameters(), spec.note(), () -> request(access, spec));
    Octets content = spec.terms(access.requester(), request.request().notBefore()).encode();
    SigningOperation.Submission submission =
        (limit, states) -> {
          Answer answer =
              access.submitter().send(request, Optional.of(content), Map.of(), limit, states);
          return Reply.of(answer, Submitter.isApproved(answer));
        };
    return new SigningOperation(() -> access.pending().forget(spec.parameters()), submission)
        .run(wait, seen);
  }

  private static SignedRequest request(RingAccess access, Spec spec) {
    long now = Instant.now().getEpochSecond();
    Grant terms = spec.terms(access.requester(), now);
    // A grant is never signed, so any algorithm that its key allows will do.
    String algorithm =
        access.keySet(spec.key()).record().algorithms().values().stream()
            .flatMap(List::stream)
            .sorted()
            .findFirst()
            .orElseThrow();
    ToBeSigned content =
        ToBeSigned.of(
            "grant of " + Plural.count(spec.count(), "signature"),
            Grant.PURPOSE,
            SignatureAlgorithm.fromLabel(algorithm),
            terms.encode().toByteArray());
    SigningOptions options =
        SigningOptions.DEFAULT
            .withNote(spec.note())
            .withMode(SigningRequest.MODE_ANY)
            .withValidity(Duration.ofSeconds(terms.notAfter() - now));
    return access.pending().create(access.spec(spec.key(), content, options), now);
  }

  /** Returns the grants that have not ended; those that end first come first. */
  public static List<Listed> list(Coordinators coordinators) throws InterruptedException {
    return list(coordinators, "").grants();
  }

  private static Listing list(Coordinators coordinators, String query) throws InterruptedException {
    return Json.readIgnoringUnknown(
        "api", coordinators.get(PATH + "grants" + query, Duration.ZERO), Listing.class);
  }

  /**
   * Cancels a request, and returns its state. A batch or grant is ended at the devices too, unless
   * a CI job asks: devices take that statement only under a requester's identity key.
   */
  public static Answer cancel(RingAccess access, String id) throws InterruptedException {
    Answer cancelled = access.submitter().cancel(id);
    if (!cancelled.status().state().equals("refused") || !access.pending().hasIdentityKey()) {
      return cancelled;
    }
    String request = sent(access, id);
    return Mandate.isMandate(SignedRequest.again(request)) ? end(access, id, request) : cancelled;
  }

  private static String sent(RingAccess access, String id) throws InterruptedException {
    byte[] sent = access.coordinators().get(PATH + digits(id) + "/request", Duration.ZERO);
    return Json.readIgnoringUnknown("api", sent, Sent.class).request();
  }

  /** Ends a batch or grant, also at the devices, and returns its state. */
  public static Answer end(RingAccess access, String id) throws InterruptedException {
    return end(access, id, sent(access, id));
  }

  private static Answer end(RingAccess access, String id, String request)
      throws InterruptedException {
    SignedRequest mandate = SignedRequest.verified(request, access.ring());
    if (!mandate.id().hex().startsWith(digits(id)) || !Mandate.isMandate(mandate.request())) {
      throw noGrant(id);
    }
    return Answer.of(
        access
            .coordinators()
            .post(
                PATH + mandate.id().hex() + "/end",
                Duration.ZERO,
                Map.of("statement", access.pending().endOf(mandate))));
  }

  /**
   * Returns the grant under which to send a request.
   *
   * @param wanted an id, a prefix of one, or {@link #ANY}
   * @throws ClientException with the reason, if there is none
   */
  static Listed choose(
      Coordinators coordinators,
      String wanted,
      SigningRequest request,
      Instant now,
      Consumer<Listing> seen)
      throws InterruptedException {
    String id = wanted.equals(ANY) ? "" : digits(wanted);
    String document = String.join(":", request.purpose(), request.alg(), request.digest());
    Listing listing = list(coordinators, "?document=" + document);
    seen.accept(listing);
    List<Listed> named = listing.named(wanted);
    if (id.isEmpty()) {
      return best(
          named.stream().filter(grant -> grant.key().equals(request.key())).toList(), request, now);
    }
    if (named.size() == 1) {
      return best(named, request, now);
    }
    RequestStatus status = Answer.of(coordinators.get(PATH + id, Duration.ZERO)).status();
    throw status.reason().isEmpty()
        ? noGrant(id)
        : Refusals.of("grant " + id + " is " + status.state() + ": " + status.reason());
  }

  /** Prefers a grant in which the document has a slot, and then the first of the list. */
  static Listed best(List<Listed> grants, SigningRequest request, Instant now) {
    Optional<Listed> usable =
        grants.stream()
            .filter(grant -> grant.objection(request, now).isEmpty())
            .min(Comparator.comparing(grant -> !grant.holdsDocument()));
    if (usable.isPresent()) {
      return usable.get();
    }
    String why =
        grants.isEmpty()
            ? "this requester has no grant for key " + request.key()
            : grants.stream()
                .limit(3)
                .map(grant ->
                    "grant " + grant.id() + " " + grant.objection(request, now).orElseThrow())
                .collect(Collectors.joining("; "));
    throw Refusals.of(why + ". Ask for one with 'countersign request grant'");
  }

  /** Returns the copy of a request that is sent under a grant. It is the same each time. */
  static SigningRequest use(Listed grant, SigningRequest request) {
    long unique = Long.parseUnsignedLong(request.nonce().substring(0, HALF_NONCE), 16);
    return new SigningRequest(
        request.v(),
        request.key(),
        request.purpose(),
        request.alg(),
        request.mode(),
        request.digest(),
        request.size(),
        request.name(),
        request.form(),
        request.requester(),
        Math.max(request.notBefore(), grant.notBefore()),
        Math.min(request.notAfter(), grant.notAfter()),
        Mandate.nonce(Octets.ofHex(grant.id()), unique),
        request.note(),
        request.loseKeys(),
        request.subject());
  }

  private static String digits(String id) {
    if (!id.matches("[0-9a-fA-F]{4,64}")) {
      throw new IllegalArgumentException(
          "a grant's id has 4 to 64 hex digits, got '" + Name.printable(id) + "'");
    }
    return id.toLowerCase(Locale.ROOT);
  }

  private static ClientException noGrant(String id) {
    return Refusals.of("request " + id + " is not a grant: see 'countersign request grant list'");
  }
}
