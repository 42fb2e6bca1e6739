package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.client.Outcome;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A request together with its {@link PendingFile}: resumed from that file, or made and stored there
 * before anything is sent.
 *
 * @param file absent if the request cannot be resumed
 * @param resumed true if an earlier run made it
 */
public record PreparedRequest(
    Optional<Path> file, SignedRequest request, List<Prepared> items, boolean resumed)
    implements StoredRequest {
  /**
   * Gives the inputs' digests and the options. A new request asks last, when the files are hashed.
   */
  @FunctionalInterface
  public interface Inputs {
    Map<String, String> byName() throws IOException;
  }

  /** Produces the bytes to be signed, for a signature with this time. */
  @FunctionalInterface
  public interface Preparation {
    List<Prepared> prepare(Instant time) throws IOException, InterruptedException;
  }

  /** Signs a new request for those bytes. */
  @FunctionalInterface
  public interface Requester {
    SignedRequest request(List<ToBeSigned> items) throws IOException, InterruptedException;
  }

  /**
   * @param subject must be those in an existing file, unless its request has failed
   * @param note likewise, if it is not empty
   * @throws FormatException if the file is damaged, or for another subject, ring or requester
   */
  public static PreparedRequest open(
      RingAccess access,
      String key,
      Optional<Path> file,
      Inputs subject,
      String note,
      Preparation preparation,
      Requester requester)
      throws IOException, InterruptedException {
    Optional<PendingFile> found =
        file.isPresent() ? PendingFile.read(file.get()) : Optional.empty();
    if (found.isPresent()
        && !found.get().isFor(subject.byName(), note)
        && access.submitter().hasFailed(found.get())) {
      Files.deleteIfExists(file.get());
    } else if (found.isPresent()) {
      found.get().requireSubject(subject.byName(), file.get());
      PendingFile.requireNote(note, found.get().request(), file.get());
      SignedRequest request =
          found.get().verifiedRequest(access.ring(), access.requester(), key, file.get());
      return new PreparedRequest(file, request, found.get().items(), true);
    }
    access.pending().renewToken();
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    PreparedRequest made = make(file, preparation.prepare(now), requester);
    if (access.pending().areOfJob()) {
      made = made.ofRun(access, now, preparation, requester);
    }
    if (file.isPresent()) {
      new PendingFile(subject.byName(), made.request.jws().text(), made.items).create(file.get());
    }
    return made;
  }

  private static PreparedRequest make(
      Optional<Path> file, List<Prepared> items, Requester requester)
      throws IOException, InterruptedException {
    return new PreparedRequest(
        file, requester.request(items.stream().map(Prepared::toBeSigned).toList()), items, false);
  }

  /**
   * Returns the request that an earlier job of the run made for the same files, or else this one. A
   * job's request begins at its signing time, so a re-run can make the same bytes again.
   */
  private PreparedRequest ofRun(
      RingAccess access, Instant time, Preparation preparation, Requester requester)
      throws IOException, InterruptedException {
    for (SignedRequest earlier : new EarlierRequests(access).like(request.request())) {
      PreparedRequest again =
          EarlierRequests.isSame(earlier.request(), request.request())
              ? this
              : make(
                  file,
                  preparation.prepare(Instant.ofEpochSecond(earlier.request().notBefore())),
                  requester);
      if (EarlierRequests.isSame(earlier.request(), again.request.request())) {
        return new PreparedRequest(file, earlier, again.items, true);
      }
    }
    return new PreparedRequest(file, access.pending().beginningAt(request, time), items, false);
  }

  /** Returns the submission of a request that has one item. */
  public SigningOperation.Submission submission(RingAccess access, Optional<String> grant) {
    ToBeSigned item = items.get(0).toBeSigned();
    PublicKey key = access.keySet(request.request().key()).verificationKey();
    return (wait, seen) -> {
      Deadline end = Deadline.after(wait);
      Reply first =
          Reply.verified(
              access.submitter().run(request, item.content(), grant, wait, seen), key, item);
      if (!first.isDone() || !items.get(0).state().containsKey(Prepared.COMMENT)) {
        return first;
      }
      Reply second =
          second(access, comment(access, first.signature()), grant).run(end.remaining(), seen);
      return second.isDone()
          ? new Reply(Outcome.DONE, List.of(first.answer(), second.answer()))
          : second;
    };
  }

  /** The pending file holds only the first request, so another machine looks the second up. */
  private SigningOperation second(
      RingAccess access, PendingRequests.Spec spec, Optional<String> grant)
      throws IOException, InterruptedException {
    access.pending().renewToken();
    SigningRequest wanted = access.pending().create(spec).request();
    List<SignedRequest> earlier =
        resumed && grant.isEmpty() ? new EarlierRequests(access).like(wanted) : List.of();
    for (SignedRequest one : earlier) {
      if (EarlierRequests.isSame(one.request(), wanted)) {
        return SigningOperation.of(access.submitter(), spec, one, grant);
      }
    }
    return SigningOperation.of(access.submitter(), spec, grant);
  }

  /** Returns the second request of a format that signs its first signature with a comment. */
  private PendingRequests.Spec comment(RingAccess access, Octets signature) {
    SigningRequest first = request.request();
    return access.spec(
        first.key(),
        Subjects.asSent(items.get(0).comment(signature), first.subject() != null),
        SigningOptions.DEFAULT
            .withValidity(Duration.ofSeconds(first.notAfter() - first.notBefore()))
            .withNote(first.note()));
  }

  /**
   * Handles a failed submission. The file of a new request that the ring rejected is removed. One
   * that was sent before may hold approvals, and stays.
   *
   * @return the failure to throw
   */
  @Override
  public ClientException rejected(ClientException failure) throws IOException {
    if (failure.status() / 100 != 4 || failure.transientFailure()) {
      return failure;
    }
    if (!resumed || file.isEmpty()) {
      forget();
      return failure;
    }
    return new ClientException(
        failure.code(),
        failure.status(),
        failure.getMessage() + "; to make a new request, delete " + file.orElseThrow());
  }

  @Override
  public void forget() throws IOException {
    if (file.isPresent()) {
      Files.deleteIfExists(file.get());
    }
  }
}
