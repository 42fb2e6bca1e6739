package io.countersign.client.ca;

import io.countersign.client.ClientException;
import io.countersign.client.Outcome;
import io.countersign.client.RequestStatus;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.CheckCodes;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.SigningOperation;
import io.countersign.client.internal.StoredRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Something that a CA asks its ring to sign. Nothing is sent before {@link #run}. Not safe for
 * concurrent use.
 *
 * <p>Times and serial numbers make each request different. If people approve, name a {@link
 * #pendingFile}: a later run of the same operation then resumes the request, on any machine of this
 * requester that has the file.
 *
 * @param <T> the result
 */
public final class CaOperation<T> {
  /** The coordinator's code for a CRL that does not follow the newest one. */
  private static final String CRL_ORDER = "ca:crl-order";

  private static final int MAX_ATTEMPTS = 20;

  /** Attempts that are made even after the wait is over. */
  private static final int MIN_ATTEMPTS = 2;

  private static final long PAUSE_MILLIS = 250;

  private final CaRing ring;
  private CaKey key;
  private final Plan<T> plan;
  private Optional<Path> file = Optional.empty();
  private SigningOptions options = SigningOptions.DEFAULT;
  private Consumer<String> notes = note -> {};
  private String lastMissing = "";

  /** Stores a result. */
  @FunctionalInterface
  public interface Sink<T> {
    void accept(T value) throws IOException, InterruptedException;
  }

  CaOperation(CaRing ring, CaKey key, Plan<T> plan) {
    this.ring = ring;
    this.key = key;
    this.plan = plan;
  }

  Plan<T> plan() {
    return plan;
  }

  /** Keeps the request in this file until it has ended. The file holds no secret. */
  public CaOperation<T> pendingFile(Path value) {
    file = Optional.of(value);
    return this;
  }

  public CaOperation<T> options(SigningOptions value) {
    options = value;
    return this;
  }

  /** Sets the receiver of progress messages for a person. */
  public CaOperation<T> onProgress(Consumer<String> value) {
    notes = value;
    return this;
  }

  /** Submits or resumes the request, and waits for it; see the other overload. */
  public CaResult<T> run(Duration wait) throws IOException, InterruptedException {
    return run(wait, value -> {});
  }

  /**
   * Submits or resumes the request, and waits for it. If another CRL comes first, the request is
   * replaced by one that follows it, which needs new approvals.
   *
   * @param sink gets the result before the pending file is deleted, so that a failure loses nothing
   * @throws IllegalArgumentException if the CA cannot sign this, saying why
   * @throws io.countersign.client.FormatException if the pending file is for other inputs
   * @throws ClientException if the ring is unreachable, rejects the request or answers falsely
   */
  public CaResult<T> run(Duration wait, Sink<T> sink) throws IOException, InterruptedException {
    Deadline end = Deadline.after(wait);
    key = plan.signer().orElse(key);
    Optional<PendingFile> resumed = resume();
    for (int attempt = 1; ; attempt++) {
      Optional<T> finished = resumed.isPresent() ? Optional.empty() : plan.finished();
      if (finished.isPresent()) {
        sink.accept(finished.get());
        return new CaResult<>(finished, Optional.empty());
      }
      PendingFile pending = resumed.isPresent() ? resumed.get() : store();
      AtomicReference<T> value = new AtomicReference<>();
      try {
        Reply reply =
            new SigningOperation(new Stored(resumed.isPresent()), submission(pending))
                .run(
                    end.remaining(),
                    this::report,
                    signed -> value.set(finish(pending.items(), signed, sink)));
        RequestStatus status = reply.result().status();
        if (reply.outcome() != Outcome.REFUSED
            || !isOvertaken(CheckCodes.of(status))
            || !mayRetry(attempt, end)) {
          return new CaResult<>(Optional.ofNullable(value.get()), Optional.of(status));
        }
      } catch (ClientException e) {
        if (!isOvertaken(CheckCodes.of(e)) || !mayRetry(attempt, end)) {
          throw e;
        }
      }
      notes.accept("another CRL came first: making one that follows it");
      resumed = Optional.empty();
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS * (attempt - 1));
    }
  }

  private static boolean isOvertaken(String check) {
    return check.equals(CRL_ORDER);
  }

  private static boolean mayRetry(int attempt, Deadline end) {
    return attempt < MIN_ATTEMPTS || (attempt < MAX_ATTEMPTS && !end.hasPassed());
  }

  /** Returns the pending request, unless there is none or it is outdated. */
  private Optional<PendingFile> resume() throws IOException, InterruptedException {
    Optional<PendingFile> found =
        file.isPresent() ? PendingFile.read(file.get()) : Optional.empty();
    if (found.isEmpty()) {
      return found;
    }
    if (!found.get().isFor(plan.subject(), options.note())
        && ring.status(ring.id(key.name(), found.get(), file.get()))
            .filter(Answer::hasFailed)
            .isPresent()) {
      forget();
      return Optional.empty();
    }
    found.get().requireSubject(plan.subject(), file.get());
    String id = ring.id(key.name(), found.get(), file.get());
    PendingFile.requireNote(options.note(), found.get().request(), file.get());
    Optional<Answer> state = ring.status(id);
    Optional<String> why =
        plan.outdated(found.get().items(), state.filter(Answer::isSigned).isPresent());
    if (why.isEmpty()) {
      return found;
    }
    // It may have been signed between the two questions, and be what made the change.
    state = ring.status(id);
    if (state.filter(Answer::isSigned).isPresent()
        && plan.outdated(found.get().items(), true).isEmpty()) {
      return found;
    }
    if (state.isPresent() && !state.get().status().hasEnded()) {
      ring.cancel(id);
    }
    notes.accept("request " + id + " is dropped, because " + why.get());
    forget();
    return Optional.empty();
  }

  private PendingFile store() throws IOException, InterruptedException {
    List<Prepared> items = plan.prepare(notes);
    PendingFile pending =
        new PendingFile(
            plan.subject(), ring.request(key.name(), toBeSigned(items), options), items);
    if (file.isPresent()) {
      pending.create(file.get());
    }
    return pending;
  }

  private SigningOperation.Submission submission(PendingFile pending) {
    List<ToBeSigned> items = toBeSigned(pending.items());
    return (wait, seen) -> {
      List<Answer> answers = ring.run(pending.request(), items, options, wait, seen);
      for (int i = 0; i < items.size(); i++) {
        Reply one =
            Reply.verified(
                answers.get(Math.min(i, answers.size() - 1)), key.publicKey(), items.get(i));
        if (!one.isDone()) {
          return one;
        }
      }
      return new Reply(Outcome.DONE, answers);
    };
  }

  /** The pending file, if there is one. */
  private final class Stored implements StoredRequest {
    private final boolean resumed;

    Stored(boolean resumed) {
      this.resumed = resumed;
    }

    @Override
    public void forget() throws IOException {
      CaOperation.this.forget();
    }

    @Override
    public ClientException rejected(ClientException e) throws IOException {
      boolean rejected = e.status() / 100 == 4 && !e.transientFailure();
      // A request that was sent before may hold approvals.
      if (isOvertaken(CheckCodes.of(e)) || (rejected && !resumed)) {
        forget();
      } else if (rejected && file.isPresent()) {
        notes.accept("to make a new request, delete " + file.get());
      }
      return e;
    }
  }

  private void report(Answer answer) {
    String missing = answer.status().missing();
    if (!answer.status().hasEnded() && !missing.isEmpty() && !missing.equals(lastMissing)) {
      lastMissing = missing;
      notes.accept("request " + answer.status().id() + " waits: " + missing);
    }
  }

  private T finish(List<Prepared> items, Reply signed, Sink<T> sink)
      throws IOException, InterruptedException {
    List<byte[]> signatures =
        signed.answers().stream().map(answer -> answer.signature().toByteArray()).toList();
    T value = plan.finish(items, signatures, notes);
    sink.accept(value);
    return value;
  }

  private void forget() throws IOException {
    if (file.isPresent()) {
      Files.deleteIfExists(file.get());
    }
  }

  private static List<ToBeSigned> toBeSigned(List<Prepared> items) {
    return items.stream().map(Prepared::toBeSigned).toList();
  }
}
