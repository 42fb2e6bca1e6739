package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.protocol.evidence.SignedRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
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
  public static PreparedRequest open(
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
      return new PreparedRequest(file, request, found.get().items(), true);
    }
    List<Prepared> items = preparation.prepare();
    SignedRequest request = requester.request(items.stream().map(Prepared::toBeSigned).toList());
    if (file.isPresent()) {
      new PendingFile(subject, request.jws().text(), items).create(file.get());
    }
    return new PreparedRequest(file, request, items, false);
  }

  /** As {@link PendingFile#requireNote}. */
  public void requireNote(String note) {
    file.ifPresent(path -> PendingFile.requireNote(note, request.jws().text(), path));
  }

  /** Returns the submission of a request that has one item. */
  public SigningOperation.Submission submission(RingAccess access, Optional<String> grant) {
    ToBeSigned item = items.get(0).toBeSigned();
    RSAPublicKey key = access.keySet(request.request().key()).publicKey();
    return (wait, seen) ->
        Reply.verified(
            access.submitter().run(request, item.content(), grant, wait, seen), key, item);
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
    if (!resumed) {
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
