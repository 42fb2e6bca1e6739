package io.countersign.service.internal.http;

import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.logon.Session;
import io.countersign.service.internal.ops.Call;
import io.countersign.service.internal.ops.Input;
import io.countersign.service.internal.ops.Result;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.Sentence;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Collects the facts of one call, for the audit log and the metrics. Not thread-safe. */
final class CallEntry {
  private final long started = System.nanoTime();
  private final Audit audit;
  private final Metrics metrics;
  private final InetAddress address;
  private final Map<String, Object> details = new HashMap<>();
  private String op;
  private @Nullable String caller;
  private @Nullable Call call;
  private final LongAdder bytes = new LongAdder();

  /**
   * @param route names the call until its operation is known
   */
  CallEntry(Audit audit, Metrics metrics, String route, InetAddress address) {
    this.audit = audit;
    this.metrics = metrics;
    this.op = route;
    this.address = address;
  }

  static String outcome(Result result) {
    if (result instanceof Result.Batch batch) {
      return batch.items().stream()
          .map(CallEntry::outcome)
          .filter(one -> !one.equals(Audit.OK))
          .findFirst()
          .orElse(Audit.OK);
    }
    if (result instanceof Result.Verdict verdict && !verdict.valid()) {
      return "invalid";
    }
    return result instanceof Result.Pending ? "pending" : Audit.OK;
  }

  /** Names the caller, and refuses one who would fill the audit log's disk. */
  void admit(Session session) {
    by(session);
    audit.requireQuota(session.caller().name());
  }

  void by(Session session) {
    caller = session.caller().name();
    details.put("session", session.id());
  }

  void about(String request) {
    details.put("request", request);
  }

  /**
   * Counts a request's data, items and contexts. A context may name a person, so it is left out.
   */
  void asked(DoRequest request) {
    List<Input> items = request.items();
    int contexts = 0;
    for (Input input : items.isEmpty() ? List.of(request.input()) : items) {
      read(input.data().length);
      contexts += input.context().length > 0 ? 1 : 0;
    }
    if (!items.isEmpty()) {
      details.put("items", items.size());
    }
    if (contexts > 0) {
      details.put("contexts", contexts);
    }
  }

  /** Counts input. Any thread may call this. */
  void read(long more) {
    bytes.add(more);
  }

  /** Returns a new call, whose rule and keys this entry will name. */
  Call call(Policy policy, Session session, Sentence sentence) {
    op = sentence.op().toString();
    details.put("from", sentence.from());
    details.put("to", sentence.to());
    details.put("type", sentence.type());
    details.put("policy", policy.serial());
    call = new Call(policy, session.caller(), sentence);
    return call;
  }

  /** Returns a future that completes once the answer may leave. */
  CompletableFuture<Void> end(String outcome) {
    long nanos = System.nanoTime() - started;
    if (caller == null) {
      metrics.count(op, outcome, nanos);
      audit.stranger(address, op, outcome);
      return CompletableFuture.completedFuture(null);
    }
    details.put("address", address.getHostAddress());
    if (call != null && call.rule() > 0) {
      details.put("rule", call.rule());
      details.put("keys", call.keys());
      details.put("mechanisms", call.mechanisms());
      call.request().ifPresent(this::about);
      call.rejection().ifPresent(why -> details.put("rejection", why));
    }
    return audit
        .call(caller, op, outcome, bytes.sum(), details)
        .whenComplete((synced, failure) ->
            metrics.count(op, failure == null ? outcome : Audit.UNAVAILABLE, nanos));
  }
}
