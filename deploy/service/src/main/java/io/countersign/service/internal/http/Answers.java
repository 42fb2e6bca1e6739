package io.countersign.service.internal.http;

import io.countersign.deploy.web.internal.Refusal;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.keys.KeyException;
import io.countersign.service.internal.ops.Result;
import io.countersign.service.internal.storage.StorageException;
import io.countersign.web.internal.Reply;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns results and failures into HTTP answers. */
final class Answers {
  private static final Logger LOG = LoggerFactory.getLogger(Answers.class);
  private static final byte[] DATA_START = "{\"data\":\"".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] DATA_END = "\"}".getBytes(StandardCharsets.US_ASCII);
  private static final int ACCEPTED = 202;
  private static final int CONFLICT = 409;

  private Answers() {}

  static Reply json(Result result) {
    if (result instanceof Result.Data data) {
      // The busiest answer. Base64 needs no escapes.
      byte[] text = Base64.getEncoder().encode(data.bytes());
      ByteBuffer json = ByteBuffer.allocate(DATA_START.length + text.length + DATA_END.length);
      return Reply.ok(Reply.JSON, json.put(DATA_START).put(text).put(DATA_END).array());
    }
    return result instanceof Result.Pending pending
        ? json(ACCEPTED, progress(pending))
        : Reply.json(fields(result));
  }

  private static Map<String, Object> progress(Result.Pending pending) {
    var status = pending.status();
    return Map.of(
        "request",
        status.id(),
        "state",
        status.state(),
        "missing",
        status.missing(),
        "canSucceed",
        status.canSucceed());
  }

  /** Returns true for the answer to a request that the ring has not yet signed. */
  static boolean isPending(Reply reply) {
    return reply.status() == ACCEPTED || reply.status() == CONFLICT;
  }

  static Reply json(int status, Object value) {
    return new Reply(status, Reply.JSON, Octets.of(Json.write(value)));
  }

  private static Map<String, Object> fields(Result result) {
    if (result instanceof Result.Batch batch) {
      return Map.of("items", batch.items().stream().map(Answers::fields).toList());
    }
    if (result instanceof Result.DataKey made) {
      return Map.of("key", base64(made.key()), "data", base64(made.wrapped()));
    }
    if (result instanceof Result.Verdict verdict) {
      byte[] payload = verdict.payload();
      return payload == null
          ? Map.of("valid", verdict.valid())
          : Map.of("valid", verdict.valid(), "data", base64(payload));
    }
    return Map.of("data", base64(((Result.Data) result).bytes()));
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  /**
   * Returns data as it is, and a verdict as JSON. A pending signature is an error, because the
   * caller would store any successful answer as the signature.
   */
  static Reply raw(Result result) {
    if (result instanceof Result.Pending pending) {
      Map<String, Object> problem = new TreeMap<>(progress(pending));
      problem.put("code", "pending");
      problem.put(
          "detail",
          "the ring has not signed request %s yet: repeat the call once it is approved"
              .formatted(pending.status().id()));
      return new Reply(CONFLICT, Reply.PROBLEM, Octets.of(Json.write(problem)));
    }
    return result instanceof Result.Data data
        ? Reply.ok(data.jose() ? "application/jose" : Reply.BYTES, data.bytes())
        : json(result);
  }

  /** Returns the problem that a caller may see. */
  static Refusal refusal(Throwable failure) {
    if (failure instanceof CompletionException && failure.getCause() != null) {
      return refusal(failure.getCause());
    }
    if (failure instanceof Refusal refusal) {
      return refusal;
    }
    if (failure instanceof ServiceException e) {
      return new Refusal(e.status(), e.code(), e.detail());
    }
    if (failure instanceof KeyException e && e.kind() == KeyException.Kind.REFUSED) {
      return new Refusal(400, "key-refused", String.valueOf(e.getMessage()));
    }
    if (failure instanceof KeyException || failure instanceof StorageException) {
      // The cause may name files or hosts.
      LOG.warn("a call failed: {}", failure.getMessage());
      return new Refusal(
          503, "unavailable", "the service cannot use its keys: try again, or see its output");
    }
    LOG.error("a call failed", failure);
    return new Refusal(500, "internal", "the call failed: see the service's output");
  }
}
