package io.countersign.deploy.cli.internal.session;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.RequestProgress;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.FrozenRequest;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.RingAccess;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.Requests;
import io.countersign.deploy.client.SigningOutcome;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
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
  private final Path requesterFolder;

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
    this.requesterFolder = session.config().folder();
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

  /**
   * Runs the job, and prints only its progress.
   *
   * @param file if absent, a request that does not end is kept in the requester's directory
   */
  public SigningOutcome run(String key, Optional<Path> file, Job job)
      throws IOException, InterruptedException {
    SigningOptions signing = options.signing();
    RSAPublicKey publicKey = access.key(key).publicKey();
    Map<String, String> subject = job.subject();
    Path place = file.orElseGet(() -> streamFile(key, subject));
    FrozenRequest frozen =
        FrozenRequest.open(
            access,
            key,
            file.or(() -> Optional.of(place).filter(Files::exists)),
            subject,
            () -> List.of(job.prepare()),
            items -> access.request(key, items.get(0), signing));
    Prepared prepared = frozen.items().get(0);
    RequestProgress progress = new RequestProgress(Console::say);
    Answer answer =
        frozen.submit(
            access, signing.grant(), options.waitTime(), seen -> progress.accept(view(seen)));
    SigningOutcome outcome = outcome(answer, publicKey, prepared.toBeSigned());
    if (outcome instanceof SigningOutcome.Signed signed) {
      try {
        job.attach(prepared, signed);
      } catch (IOException | RuntimeException e) {
        Console.say("the ring has signed, so nobody need approve again");
        keep(frozen, subject, place);
        throw e;
      }
      frozen.remove();
    } else if (outcome instanceof SigningOutcome.Refused) {
      frozen.remove();
    } else {
      keep(frozen, subject, place);
    }
    return outcome;
  }

  /** A stream has no place beside it for a pending file. */
  private Path streamFile(String key, Map<String, String> subject) {
    String id = Octets.of(Json.write(List.of(key, subject))).sha256().hex();
    return requesterFolder.resolve("stream-" + id + PendingFile.SUFFIX);
  }

  /** A stream's request is stored only now, so that equal commands may run at the same time. */
  private static void keep(FrozenRequest frozen, Map<String, String> subject, Path place) {
    try {
      if (frozen.file().isEmpty()) {
        new PendingFile(subject, frozen.request().jws().text(), frozen.items()).create(place);
      }
      Console.say("the request is kept in " + place);
    } catch (IOException e) {
      Console.say("this request cannot be resumed (" + Causes.of(e) + "): use --output");
    }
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
}
