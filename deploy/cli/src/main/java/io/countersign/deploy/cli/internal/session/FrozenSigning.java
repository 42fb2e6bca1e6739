package io.countersign.deploy.cli.internal.session;

import io.countersign.client.ClientException;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.RingAccess;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.cli.internal.file.OutputFile;
import io.countersign.deploy.cli.internal.file.SignatureOutput;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.Requests;
import io.countersign.deploy.client.SigningOutcome;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SignedRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gets a signature that may take days. It freezes the bytes and the request in {@code
 * OUTPUT.pending} before it sends anything, resumes from that file, and removes it when the result
 * is written or the request has failed for good.
 */
public final class FrozenSigning {
  private final RingAccess access;
  private final RequestOptions options;

  /** The two halves of a command's work. */
  public interface Job {
    /** Returns the inputs' digests and the options, by name. A later run must have the same. */
    Map<String, String> subject() throws IOException;

    /** Returns the bytes to be signed. It is not called when a request is resumed. */
    Prepared prepare() throws IOException, InterruptedException;

    /** Writes the result. The signature is verified. */
    void attach(Prepared prepared, SigningOutcome.Signed signed)
        throws IOException, InterruptedException;
  }

  public FrozenSigning(Session session, RequestOptions options) {
    this.access = session.access();
    this.options = options;
  }

  /** Returns the pending file of an output. A pipe or standard output has none. */
  public static Optional<Path> pendingFile(OutputFile output) {
    return output.isFile()
        ? Optional.of(Path.of(OutputFile.derived(output + PendingFile.SUFFIX)))
        : Optional.empty();
  }

  /**
   * Runs the job and prints its outcome, as {@code sign} does.
   *
   * @param field the JSON field that names the output
   * @return the exit code
   */
  public int report(String key, SignatureOutput target, Job job, String field, boolean json)
      throws IOException, InterruptedException {
    SigningOutcome outcome = run(key, pendingFile(target.signature()), job);
    return Outcomes.report(outcome, Requests.printable(outcome.view().name()), field, target, json);
  }

  /** Runs the job, and prints only its progress. Without a file, a request cannot be resumed. */
  public SigningOutcome run(String key, Optional<Path> file, Job job)
      throws IOException, InterruptedException {
    SigningOptions signing = options.signing();
    RSAPublicKey publicKey = access.key(key).publicKey();
    Map<String, String> subject = job.subject();
    Optional<PendingFile> found =
        file.isPresent() ? PendingFile.read(file.get()) : Optional.empty();
    Prepared prepared;
    SignedRequest request;
    if (found.isPresent()) {
      found.get().requireSubject(subject, file.get());
      request = found.get().verifiedRequest(access.ring(), access.requester(), key, file.get());
      prepared = found.get().items().get(0);
    } else {
      prepared = job.prepare();
      request = access.request(key, prepared.toBeSigned(), signing);
      if (file.isPresent()) {
        new PendingFile(subject, request.jws().text(), List.of(prepared)).create(file.get());
      }
    }
    Answer answer;
    try {
      answer = submit(request, prepared.toBeSigned(), signing);
    } catch (ClientException e) {
      // A request that was sent before may hold approvals, so only a new one is dropped.
      if (found.isEmpty() && e.status() / 100 == 4 && !e.transientFailure()) {
        remove(file);
      } else if (found.isPresent() && e.status() == 422) {
        Console.say("to make a new request, delete " + file.get());
      }
      throw e;
    }
    SigningOutcome outcome = outcome(answer, publicKey, prepared.toBeSigned());
    if (outcome instanceof SigningOutcome.Signed signed) {
      job.attach(prepared, signed);
      remove(file);
    } else if (outcome instanceof SigningOutcome.Refused) {
      remove(file);
    } else {
      Console.say(
          file.map(kept -> "the request is kept in " + kept)
              .orElse("the output is not a file, so this request cannot be resumed: use --output"));
    }
    return outcome;
  }

  private Answer submit(SignedRequest request, ToBeSigned toBeSigned, SigningOptions signing)
      throws InterruptedException {
    RequestProgress progress = new RequestProgress(Console::say);
    return access
        .submitter()
        .run(
            request,
            toBeSigned.content(),
            signing.grant(),
            options.waitTime(),
            seen -> progress.accept(view(seen)));
  }

  /** Classifies an answer, and verifies a signature in it. */
  public static SigningOutcome outcome(Answer answer, RSAPublicKey key, ToBeSigned toBeSigned) {
    RequestView view = view(answer);
    if (answer.isSigned()) {
      return toBeSigned.isSignedBy(key, answer.signature())
          ? new SigningOutcome.Signed(view, answer.signature())
          : new SigningOutcome.NotASignature(view);
    }
    if (view.over()) {
      return new SigningOutcome.Refused(view);
    }
    return view.canSucceed()
        ? new SigningOutcome.Pending(view)
        : new SigningOutcome.CannotSucceed(view);
  }

  public static RequestView view(Answer answer) {
    return Json.readIgnoringUnknown("api", answer.json().toByteArray(), RequestView.class);
  }

  private static void remove(Optional<Path> file) throws IOException {
    if (file.isPresent()) {
      Files.deleteIfExists(file.get());
    }
  }
}
