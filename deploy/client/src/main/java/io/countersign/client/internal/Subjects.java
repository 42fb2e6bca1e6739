package io.countersign.client.internal;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.client.ClientException;
import io.countersign.client.ToBeSigned;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the client sends a request with its subject, the field that describes the file
 * behind the bytes to sign. A coordinator of 0.8.0 may refuse the field before record version 5, so
 * in such a ring it asks the coordinator and caches the answer. Thread-safe.
 */
final class Subjects {
  /** Other formats keep their requests' names, which existing rules of machines may match. */
  private static final Set<String> NAMED_AS_FILE = Set.of("rpm", "authenticode", "dsse", "cosign");

  private static final Duration REMEMBERED = Duration.ofMinutes(1);

  private final Ring ring;
  private final Coordinators coordinators;
  private volatile @Nullable Heard last;

  private record Heard(boolean taken, Deadline until) {}

  Subjects(Ring ring, Coordinators coordinators) {
    this.ring = ring;
    this.coordinators = coordinators;
  }

  boolean areTaken() {
    if (Feature.SUBJECTS.in(ring.formatVersion())) {
      return true;
    }
    Heard heard = last;
    if (heard == null || heard.until().hasPassed()) {
      Optional<Boolean> answer = announced();
      if (answer.isEmpty()) {
        return heard != null && heard.taken();
      }
      heard = new Heard(answer.get(), Deadline.after(REMEMBERED));
      last = heard;
    }
    return heard.taken();
  }

  /**
   * Asks the coordinator whether it accepts subjects; empty if that stays unknown. It throws
   * nothing, because every ring accepts a request without a subject.
   */
  private Optional<Boolean> announced() {
    try {
      byte[] body = coordinators.get("/v1/formats", Duration.ZERO);
      return Optional.of(
          Json.readIgnoringUnknown("api", body, JsonNode.class).path("subjects").booleanValue());
    } catch (ClientException e) {
      return e.transientFailure() ? Optional.empty() : Optional.of(false);
    } catch (EvidenceException unreadable) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /** Returns true for a format that no release signed without a subject. */
  static boolean isNeeded(ToBeSigned item) {
    return item.subject().filter(file -> NAMED_AS_FILE.contains(file.format())).isPresent();
  }

  ToBeSigned asSent(ToBeSigned item) {
    return item.subject().isEmpty() ? item : asSent(item, areTaken());
  }

  static ToBeSigned asSent(ToBeSigned item, boolean taken) {
    if (item.subject().isEmpty()) {
      return item;
    }
    Optional<FileSubject> subject =
        item.subject().filter(any -> taken && RequestKind.of(item.purpose()).signsFiles());
    String name =
        subject
            .filter(file -> NAMED_AS_FILE.contains(file.format()))
            .map(FileSubject::name)
            .orElse(item.name());
    return new ToBeSigned(
        name,
        item.purpose(),
        item.algorithm(),
        item.size(),
        item.digest(),
        item.content(),
        subject);
  }
}
