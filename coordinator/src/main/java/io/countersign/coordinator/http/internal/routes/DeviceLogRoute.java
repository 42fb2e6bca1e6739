package io.countersign.coordinator.http.internal.routes;

import io.countersign.coordinator.internal.excerpt.ExcerptRelay;
import io.countersign.coordinator.internal.history.HistoryPager;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.node.LogQuestion;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Serves signed excerpts of the signing devices' audit logs through the coordinator's API. A caller
 * gets only the keys and requesters that it may also see in the request history.
 */
record DeviceLogRoute(Ring ring, Asker asker) {
  static final String PATH = "device-log";

  /**
   * Answers a requester, which sees only its own requests. That of a laptop sees all, to write its
   * meeting's minutes: its laptop stores the whole journal anyway.
   */
  CompletionStage<Reply> readAsRequester(Request request, String requester) {
    boolean isLaptop = Laptop.in(ring).stream().anyMatch(one -> one.requester().equals(requester));
    return read(
        request,
        requester,
        isLaptop ? HistoryPager.Sight.ALL : HistoryPager.Sight.ofRequester(requester));
  }

  CompletionStage<Reply> read(Request request, String caller, HistoryPager.Sight sight) {
    LogQuestion question;
    try {
      question = question(request.query().toMap(), sight);
    } catch (IllegalArgumentException e) {
      throw Problem.badRequest(String.valueOf(e.getMessage()));
    }
    if (ring.inForce(Role.DEVICE).stream().noneMatch(one -> one.name().equals(question.device()))) {
      throw Problem.badRequest("the ring has no device named " + question.device());
    }
    return ExcerptRelay.get(asker.system()).ask(caller, question).thenApply(Routes::ok);
  }

  private LogQuestion question(Map<String, String> given, HistoryPager.Sight sight) {
    String key = given.getOrDefault("key", "");
    String requester = given.getOrDefault("requester", "");
    String digests = given.getOrDefault("digests", "");
    return new LogQuestion(
        given.getOrDefault("device", ""),
        given.getOrDefault("nonce", ""),
        ring.keys().stream()
            .map(Ring.KeySet::name)
            .filter(name -> (key.isEmpty() || key.equals(name)) && sight.includes(name, requester))
            .toList(),
        requester,
        digests.isEmpty() ? List.of() : List.of(digests.split("-", -1)),
        seconds(given, "since", 0),
        seconds(given, "until", SigningRequest.LAST_SECOND),
        LogQuestion.Position.of(given.getOrDefault("after", LogQuestion.Position.START.text())));
  }

  private static long seconds(Map<String, String> given, String name, long otherwise) {
    String text = given.getOrDefault(name, Long.toString(otherwise));
    if (!text.matches("[0-9]{1,12}")) {
      throw Problem.badRequest(name + " must be seconds since 1970");
    }
    return Long.parseLong(text);
  }
}
