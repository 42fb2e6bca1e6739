package io.countersign.deploy.judge;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The parsed history of a chaos drill: the actions of clients, approvers and the nemesis. The
 * format is described in the comment of this package.
 */
final class History {
  final Map<String, RequestHistory> requests = new LinkedHashMap<>();
  final List<String> skipped = new ArrayList<>();
  final List<SupervisorEvent> supervised = new ArrayList<>();
  String title = "";

  /** The key of a request that names none. */
  String key = "";

  /** Agents whose cards approve automatically. */
  List<String> machines = List.of();

  /** Empty in the test kit's history, and in one of release 0.4.0 or earlier. */
  List<String> coordinators = List.of();

  /** The parts that were missing, each time that it did not become whole. */
  final List<String> stranded = new ArrayList<>();

  long begin;

  /** The time at which the last fault ended. */
  long healed;

  /** The batches and grants, which people decide on and no device signs. */
  private final Map<String, RequestHistory> mandates = new HashMap<>();

  private final Map<Long, Fault> faults = new TreeMap<>();

  /** A timestamped message from the nodes' supervisor. */
  record SupervisorEvent(long at, String what) {}

  private History() {}

  static History read(Path file) throws IOException {
    History history = new History();
    for (String line : Files.readAllLines(file)) {
      history.add(JsonFields.of(line));
    }
    if (history.key.isEmpty()) {
      throw new IllegalArgumentException(
          file + " has no begin event, so it is not the history of a drill");
    }
    history.faults.replaceAll((number, f) ->
        f.end() > 0
            ? f
            : new Fault(number, f.kind(), f.victims(), f.detail(), f.begin(), history.healed));
    return history;
  }

  List<Fault> faults() {
    return List.copyOf(faults.values());
  }

  private void add(JsonFields line) {
    long at = line.number("t");
    String event = line.text("event");
    switch (event) {
      case "begin" -> {
        begin = at;
        title = line.text("title");
        key = line.text("key");
        machines = line.texts("machines");
        coordinators = line.has("coordinators") ? line.texts("coordinators") : List.of();
      }
      case "skipped" -> skipped.add(line.text("kind") + ": " + line.text("why"));
      case "fault" -> {
        long number = line.number("number");
        faults.put(
            number,
            new Fault(
                number, line.text("kind"), line.texts("victims"), line.text("detail"), at, 0));
      }
      case "over" ->
          faults.computeIfPresent(
              line.number("number"),
              (number, f) -> new Fault(number, f.kind(), f.victims(), f.detail(), f.begin(), at));
      case "recovery" -> {
        String missing = String.join("; ", line.texts("missing"));
        if (!missing.isEmpty()) {
          stranded.add(line.number("seconds") + " s after " + line.text("after") + ": " + missing);
        }
      }
      case "healed" -> healed = at;
      case "supervised" -> supervised.add(new SupervisorEvent(at, line.text("what")));
      case "asked" -> {
        String id = line.text("request");
        RequestHistory decided = line.has("mandate") ? asked(line.text("mandate")) : null;
        String signer = line.has("key") ? line.text("key") : key;
        requests.put(
            id,
            new RequestHistory(id, signer, line.text("mode"), line.text("algorithm"), at, decided));
      }
      case "mandate" ->
          mandates.put(
              line.text("request"),
              new RequestHistory(line.text("request"), key, "", "", at, null));
      default -> add(event, at, line, asked(line.text("request")));
    }
  }

  private static void add(String event, long at, JsonFields line, RequestHistory asked) {
    switch (event) {
      case "accepted" -> asked.accepted = asked.accepted == 0 ? at : asked.accepted;
      case "answered" -> {
        asked.answered = asked.answered == 0 ? at : asked.answered;
        asked.answers.add(line.text("signature"));
      }
      case "state" -> asked.state = line.text("state");
      case "forgotten" -> asked.forgotten = true;
      case "open" ->
          asked.decisions.forEach((agent, act) -> {
            if (act.equals("approve")
                && !asked.unsure.contains(agent)
                && !line.texts("approved").contains(agent)) {
              asked.missingApprovals.add(agent);
            }
          });
      case "decided" -> {
        asked.decisions.put(line.text("agent"), line.text("act"));
        asked.cards.put(line.text("agent"), line.textOr("card"));
        asked.unsure.remove(line.text("agent"));
      }
      case "undecided" -> asked.unsure.add(line.text("agent"));
      default -> throw new IllegalArgumentException("unknown event " + event);
    }
  }

  private RequestHistory asked(String id) {
    RequestHistory asked = requests.containsKey(id) ? requests.get(id) : mandates.get(id);
    if (asked == null) {
      throw new IllegalArgumentException("nobody asked for request " + id);
    }
    return asked;
  }
}
