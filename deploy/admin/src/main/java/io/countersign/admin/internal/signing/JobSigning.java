package io.countersign.admin.internal.signing;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.client.ClientException;
import io.countersign.client.SigningOptions;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.PreparedRequest;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.SigningOperation;
import io.countersign.client.internal.StoredRequest;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A signature that may take days. This stores the bytes and the request in {@code OUTPUT.pending}
 * before it sends anything, resumes from that file, and removes it when the result is written or
 * the request has failed for good.
 */
public final class JobSigning {
  private static final int NOT_FOUND = 404;

  private final RingAccess access;
  private final SigningSession session;
  private final SigningOptions signing;
  private final Duration wait;
  private final Path requesterFolder;
  private final boolean orCancel;

  /** The two halves of the work. */
  public interface Job {
    /** Returns the inputs' digests and the options, by name. A later run must have the same. */
    Map<String, String> subject() throws IOException;

    /**
     * Returns the bytes of a signature with this time. It is not called if there is a pending file.
     */
    Prepared prepare(Instant time) throws IOException, InterruptedException;

    /** Writes the result. The signature is verified. */
    void attach(Prepared prepared, Reply signed) throws IOException, InterruptedException;
  }

  public JobSigning(SigningSession session, SigningOptions signing, Duration wait) {
    this(session, signing, wait, /* orCancel= */ false);
  }

  /**
   * @param orCancel true for a caller that never repeats a job, so that nobody approves in vain
   */
  public JobSigning(
      SigningSession session, SigningOptions signing, Duration wait, boolean orCancel) {
    this.orCancel = orCancel;
    this.access = session.access();
    this.session = session;
    this.signing = signing;
    this.wait = wait;
    this.requesterFolder = session.folder();
  }

  /** Returns the pending file of an output. A pipe or standard output has none. */
  public static Optional<Path> pendingFile(OutputFile output) {
    return output.isFile()
        ? Optional.of(Path.of(OutputFile.derived(output + PendingFile.SUFFIX)))
        : Optional.empty();
  }

  /** Returns true if an earlier run left a request for this output. */
  public static boolean isPending(OutputFile output) {
    return pendingFile(output).filter(Files::exists).isPresent();
  }

  /** Runs a job whose request is kept beside its output. */
  public Reply run(String key, OutputFile output, Job job)
      throws IOException, InterruptedException {
    return run(key, pendingFile(output), job);
  }

  /**
   * Runs the job, and reports its progress to the session's listener.
   *
   * @param file if absent, a request that does not end is kept in the requester's directory
   */
  public Reply run(String key, Optional<Path> file, Job job)
      throws IOException, InterruptedException {
    var _ = access.keySet(key); // A deleted key fails before any work is done.
    Path place = file.isPresent() ? file.get() : streamFile(key, job.subject());
    if (orCancel) {
      cancelOutdated(key, place, job);
    }
    PreparedRequest pending =
        PreparedRequest.open(
            access,
            key,
            file.or(() -> Optional.of(place).filter(Files::exists)),
            job::subject,
            signing.note(),
            time -> List.of(job.prepare(time)),
            items -> access.request(key, items.get(0), signing));
    SigningOperation.Submission submission = pending.submission(access, signing.grant());
    return new SigningOperation(
            new Stored(pending, job, place, session.listener()),
            orCancel ? submission.orCancel(this::giveUp) : submission)
        .run(wait, session.requestProgress(), signed -> job.attach(pending.items().get(0), signed));
  }

  private void giveUp(String id) throws InterruptedException {
    session
        .listener()
        .progress(
            "the wait has ended, so the request is being cancelled: try again when approvers are ready, or with a longer --wait");
    var _ = access.submitter().cancel(id);
  }

  /** Ends the request that an earlier run left for other input, and removes its file. */
  private void cancelOutdated(String key, Path file, Job job)
      throws IOException, InterruptedException {
    Optional<PendingFile> found = PendingFile.read(file);
    if (found.isEmpty() || found.get().subject().equals(job.subject())) {
      return;
    }
    String id =
        found.get().verifiedRequest(access.ring(), access.requester(), key, file).id().hex();
    try {
      String state = access.submitter().cancel(id).status().state();
      session
          .listener()
          .progress(
              "the earlier request %s was for other input, and is now %s".formatted(id, state));
    } catch (ClientException e) {
      if (e.status() != NOT_FOUND) {
        throw e;
      }
    }
    Files.deleteIfExists(file);
  }

  /** A stream has no place beside it for a pending file. */
  private Path streamFile(String key, Map<String, String> subject) {
    String id = Octets.of(Json.write(List.of(key, subject))).sha256().hex();
    return requesterFolder.resolve("stream-" + id + PendingFile.SUFFIX);
  }

  /** A job's request, and the place from which a later run resumes it. */
  private record Stored(PreparedRequest pending, Job job, Path place, Listener listener)
      implements StoredRequest {
    @Override
    public void forget() throws IOException {
      pending.forget();
    }

    @Override
    public ClientException rejected(ClientException failure) throws IOException {
      return pending.rejected(failure);
    }

    /** A stream's request is stored only now, so that equal jobs may run at the same time. */
    @Override
    public void keep(boolean signed) {
      if (signed) {
        listener.progress("the ring has signed, so nobody need approve again");
      }
      try {
        if (pending.file().isEmpty()) {
          new PendingFile(job.subject(), pending.request().jws().text(), pending.items())
              .create(place);
        }
        listener.progress("the request is kept in " + place);
      } catch (IOException e) {
        listener.progress("this request cannot be resumed (" + Causes.of(e) + "): use --output");
      }
    }
  }
}
