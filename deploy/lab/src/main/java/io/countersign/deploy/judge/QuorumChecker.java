package io.countersign.deploy.judge;

import io.countersign.deploy.judge.Finding.Kind;
import io.countersign.deploy.judge.RingFacts.Agent;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Checks a request's approvals, both as the approvers recorded them in the history and as the
 * signing devices logged them, under the records that were in force.
 */
final class QuorumChecker {
  private final RecordChain chain;
  private final History history;
  private final Logs logs;
  private final Mandates mandates;

  QuorumChecker(RecordChain chain, History history, Logs logs, Mandates mandates) {
    this.mandates = mandates;
    this.chain = chain;
    this.history = history;
    this.logs = logs;
  }

  /**
   * Returns true if the request must be signed: the quorums of t devices approved it. A request
   * that is still open is judged by the last record.
   */
  boolean isApproved(RequestHistory asked) {
    Predicate<Agent> sure = agent -> !asked.unsure.contains(agent.name()) && agrees(asked, agent);
    if (asked.isSigned()) {
      return duringLife(asked, "signature-released").anyMatch(ring -> suffice(ring, asked, sure));
    }
    return suffice(chain.last(), asked, sure) && !wasRightlyRefused(asked);
  }

  /** Returns true if they may have approved, counting unacknowledged decisions as approvals. */
  boolean mayBeApproved(RequestHistory asked) {
    return duringLife(asked, "signature-released")
        .anyMatch(ring ->
            suffice(
                ring, asked, agent -> asked.unsure.contains(agent.name()) || agrees(asked, agent)));
  }

  /** Returns true if the request ended while refusals left it fewer than t devices. */
  private boolean wasRightlyRefused(RequestHistory asked) {
    Predicate<Agent> willing =
        agent ->
            !asked.unsure.contains(agent.name())
                && asked.decisions.getOrDefault(agent.name(), "approve").equals("approve");
    return asked.state.equals("refused")
        && duringLife(asked, "request-refused").anyMatch(ring -> !suffice(ring, asked, willing));
  }

  /**
   * Returns the configurations from a request's acceptance to its end. A coordinator logs a record
   * shortly before it applies it, so they begin one earlier.
   */
  private Stream<RingFacts> duringLife(RequestHistory asked, String end) {
    long first =
        logs.about(asked.id, "request-accepted").stream()
            .mapToLong(LogLine::record)
            .min()
            .orElse(0);
    long last = logs.about(asked.id, end).stream().mapToLong(LogLine::record).max().orElse(first);
    return LongStream.rangeClosed(first - 1, last).mapToObj(chain::at);
  }

  /** Returns true if these agents form the quorums of t holders of the request's key. */
  private boolean suffice(RingFacts ring, RequestHistory asked, Predicate<Agent> counts) {
    if (!ring.keys().containsKey(asked.key)) {
      return false;
    }
    RingFacts.Key key = ring.key(asked.key);
    return key.quorums().entrySet().stream()
            .filter(quorum ->
                ring.agentsOf(quorum.getKey(), asked.key).stream().filter(counts).count()
                    >= quorum.getValue())
            .count()
        >= key.threshold();
  }

  private boolean agrees(RequestHistory asked, Agent agent) {
    String card = asked.cards.getOrDefault(agent.name(), "");
    return history.machines.contains(agent.name())
        || "approve".equals(asked.decisions.get(agent.name()))
            && (card.isEmpty() || card.equals(Crypto.serial(agent.card())));
  }

  /** Checks that each device behind a handout logged valid approvals from its quorum. */
  void check(RequestHistory asked, LogLine handout, List<Finding> findings) {
    String key = asked.key;
    long attempt = handout.body().number("attempt");
    Set<String> devices = new HashSet<>(handout.body().texts("devices"));
    if (devices.isEmpty()) {
      findings.add(new Finding(Kind.UNQUORATE, asked.id, "signed by no device"));
    }
    for (String device : devices) {
      Optional<LogLine> vote = logs.first(handout.request(), attempt, device, "vote");
      if (vote.isEmpty()) {
        findings.add(
            new Finding(
                Kind.UNRECORDED,
                asked.id,
                device + " signed at attempt " + attempt + " and its log has no vote"));
        continue;
      }
      if (devices.size() < chain.at(vote.get().record()).key(key).threshold()) {
        findings.add(
            new Finding(
                Kind.UNQUORATE,
                asked.id,
                "signed by %s alone, too few under record %d"
                    .formatted(devices, vote.get().record())));
      }
      LogLine use =
          logs.first(handout.request(), attempt, device, "release", "hop-start").orElse(vote.get());
      checkVote(asked, key, vote.get(), use.record(), findings);
      // The entries of a slice share their votes.
      mandates.check(vote.get()).filter(one -> !findings.contains(one)).ifPresent(findings::add);
    }
  }

  /** Judges a vote by the record that its device had logged when it used its share. */
  private void checkVote(
      RequestHistory asked, String key, LogLine vote, long record, List<Finding> findings) {
    RingFacts ring = chain.at(record);
    JsonFields request = JsonFields.ofJws(vote.body().text("signed"));
    if (key.equals(RingFacts.ADMIN_KEY)
        && ring.coordinators().contains(request.text("requester"))) {
      // An automatic record needs no approvals.
      chain
          .beyondOrders(request.text("digest"))
          .ifPresent(does ->
              findings.add(
                  new Finding(
                      Kind.UNQUORATE,
                      asked.id,
                      vote.node() + " signed without approvals, and " + does)));
      return;
    }
    String approved = Mandates.approved(vote);
    String id = vote.body().has("mandate") ? Crypto.sha256(JsonFields.payload(approved)) : asked.id;
    Set<String> agreed = new HashSet<>();
    Set<String> people = new HashSet<>();
    for (String jws : vote.body().texts("approvals")) {
      JsonFields approval = JsonFields.ofJws(jws);
      String name = approval.text("agent");
      Set<String> behind = Approvals.behind(jws, ring, key);
      boolean counts =
          approval.text("request").equals(id)
              && approval.text("device").equals(vote.node())
              && approval.text("digest").equals(JsonFields.ofJws(approved).text("digest"))
              && ring.agentsOf(vote.node(), key).stream()
                  .anyMatch(agent -> agent.name().equals(name))
              && !behind.isEmpty()
              && Collections.disjoint(people, behind);
      if (counts) {
        agreed.add(name);
        people.addAll(behind);
      }
      String last = asked.decisions.getOrDefault(name, "approve");
      if (counts && !last.equals("approve") && !asked.unsure.contains(name)) {
        findings.add(
            new Finding(
                Kind.UNQUORATE,
                asked.id,
                "%s signed with the approval of %s, whose last decision was to %s"
                    .formatted(vote.node(), name, last)));
      }
    }
    Integer need = ring.key(key).quorums().get(vote.node());
    if (need == null || agreed.size() < need) {
      findings.add(
          new Finding(
              Kind.UNQUORATE,
              asked.id,
              "%s signed with the valid approvals of %s, but under record %d it %s"
                  .formatted(
                      vote.node(),
                      agreed,
                      record,
                      need == null ? "has no share" : "needs " + need)));
    }
  }
}
