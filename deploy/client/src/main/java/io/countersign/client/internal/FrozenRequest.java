package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.protocol.evidence.SignedRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A request together with its {@link PendingFile}: resumed from that file, or made and stored there
 * before anything is sent.
 *
 * @param file absent if the request cannot be resumed
 * @param resumed true if an earlier run made it
 */
public record FrozenRequest(
    Optional<Path> file, SignedRequest request, List<Prepared> items, boolean resumed) {
  /** Produces the bytes to be signed. */
  @FunctionalInterface
  public interface Preparation {
    List<Prepared> prepare() throws IOException, InterruptedException;
  }

  /** Signs a new request for those bytes. */
  @FunctionalInterface
  public interface Requester {
    SignedRequest request(List<ToBeSigned> items) throws IOException, InterruptedException;
  }

  /**
   * @param subject the inputs' digests and the options, which must be those in an existing file
   * @throws FormatException if the file is damaged, or for another subject, ring or requester
   */
  public static FrozenRequest open(
      RingAccess access,
      String key,
      Optional<Path> file,
      Map<String, String> subject,
      Preparation preparation,
      Requester requester)
      throws IOException, InterruptedException {
    Optional<PendingFile> found =
        file.isPresent() ? PendingFile.read(file.get()) : Optional.empty();
    if (found.isPresent()) {
      found.get().requireSubject(subject, file.get());
      SignedRequest request =
          found.get().verifiedRequest(access.ring(), access.requester(), key, file.get());
      return new FrozenRequest(file, request, found.get().items(), true);
    }
    List<Prepared> items = preparation.prepare();
    SignedRequest request = requester.request(items.stream().map(Prepared::toBeSigned).toList());
    if (file.isPresent()) {
      new PendingFile(subject, request.jws().text(), items).create(file.get());
    }
    return new FrozenRequest(file, request, items, false);
  }

  /** Submits a request that has one item, as {@link Submitter#run} does. */
  public Answer submit(
      RingAccess access, Optional<String> grant, Duration wait, Consumer<Answer> seen)
      throws IOException, InterruptedException {
    try {
      return access
          .submitter()
          .run(request, items.get(0).toBeSigned().content(), grant, wait, seen);
    } catch (ClientException e) {
      throw rejected(e);
    }
  }

  /**
   * Handles a failed submission. The file of a new request that the ring rejected is removed. One
   * that was sent before may hold approvals, and stays.
   *
   * @return the failure to throw
   */
  public ClientException rejected(ClientException failure) throws IOException {
    if (failure.status() / 100 != 4 || failure.transientFailure()) {
      return failure;
    }
    if (!resumed) {
      remove();
      return failure;
    }
    return new ClientException(
        failure.code(),
        failure.status(),
        failure.getMessage() + "; to make a new request, delete " + file.orElseThrow());
  }

  /** Removes the file, once the result is safe or the request has failed for good. */
  public void remove() throws IOException {
    if (file.isPresent()) {
      Files.deleteIfExists(file.get());
    }
  }
}
