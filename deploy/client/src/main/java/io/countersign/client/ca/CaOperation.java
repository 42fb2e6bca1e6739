package io.countersign.client.ca;

import io.countersign.client.ClientException;
import io.countersign.client.RequestStatus;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Prepared;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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
  private final CaKey key;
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
    long end = System.nanoTime() + wait.toNanos();
    Optional<PendingFile> resumed = resume();
    for (int attempt = 1; ; attempt++) {
      Optional<T> finished = resumed.isPresent() ? Optional.empty() : plan.finished();
      if (finished.isPresent()) {
        sink.accept(finished.get());
        return new CaResult<>(finished, Optional.empty());
      }
      PendingFile frozen = resumed.isPresent() ? resumed.get() : freeze();
      List<Answer> answers = List.of();
      try {
        answers = submit(frozen, resumed.isPresent(), end);
      } catch (ClientException e) {
        if (!isOvertaken(e.getMessage()) || !mayRetry(attempt, end)) {
          throw e;
        }
      }
      if (!answers.isEmpty()) {
        if (answers.get(0).isSigned()) {
          return finish(frozen.items(), answers, sink);
        }
        RequestStatus status = answers.get(0).status();
        if (status.hasEnded()) {
          forget();
        }
        if (!status.hasEnded() || !isOvertaken(status.reason()) || !mayRetry(attempt, end)) {
          return new CaResult<>(Optional.empty(), Optional.of(status));
        }
      }
      notes.accept("another CRL came first: making one that follows it");
      resumed = Optional.empty();
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS * (attempt - 1));
    }
  }

  private static boolean isOvertaken(@Nullable String refusal) {
    return refusal != null && refusal.contains(CRL_ORDER);
  }

  private static boolean mayRetry(int attempt, long end) {
    return attempt < MIN_ATTEMPTS || (attempt < MAX_ATTEMPTS && System.nanoTime() - end < 0);
  }

  /** Returns the frozen request, unless there is none or it is outdated. */
  private Optional<PendingFile> resume() throws IOException, InterruptedException {
    Optional<PendingFile> found =
        file.isPresent() ? PendingFile.read(file.get()) : Optional.empty();
    if (found.isEmpty()) {
      return found;
    }
    found.get().requireSubject(plan.subject(), file.get());
    String id = ring.id(key.name(), found.get(), file.get());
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

  private PendingFile freeze() throws IOException, InterruptedException {
    List<Prepared> items = plan.prepare(notes);
    PendingFile frozen =
        new PendingFile(
            plan.subject(), ring.request(key.name(), toBeSigned(items), options), items);
    if (file.isPresent()) {
      frozen.create(file.get());
    }
    return frozen;
  }

  private List<Answer> submit(PendingFile frozen, boolean resumed, long end)
      throws IOException, InterruptedException {
    Duration wait = Duration.ofNanos(Math.max(0, end - System.nanoTime()));
    try {
      return ring.run(frozen.request(), toBeSigned(frozen.items()), options, wait, this::report);
    } catch (ClientException e) {
      boolean rejected = e.status() / 100 == 4 && !e.transientFailure();
      // A request that was sent before may hold approvals.
      if (isOvertaken(e.getMessage()) || (rejected && !resumed)) {
        forget();
      } else if (rejected && file.isPresent()) {
        notes.accept("to make a new request, delete " + file.get());
      }
      throw e;
    }
  }

  private void report(Answer answer) {
    String missing = answer.status().missing();
    if (!answer.status().hasEnded() && !missing.isEmpty() && !missing.equals(lastMissing)) {
      lastMissing = missing;
      notes.accept("request " + answer.status().id() + " waits: " + missing);
    }
  }

  private CaResult<T> finish(List<Prepared> items, List<Answer> answers, Sink<T> sink)
      throws IOException, InterruptedException {
    List<byte[]> signatures = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      Answer answer = answers.get(Math.min(i, answers.size() - 1));
      signatures.add(
          answer
              .verified(key.publicKey(), items.get(i).toBeSigned())
              .signature()
              .orElseThrow()
              .toByteArray());
    }
    T value = plan.finish(items, signatures, notes);
    sink.accept(value);
    forget();
    return new CaResult<>(Optional.of(value), Optional.of(answers.get(0).status()));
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
