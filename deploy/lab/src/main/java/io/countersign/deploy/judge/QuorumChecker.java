package io.countersign.deploy.judge;

import io.countersign.deploy.judge.Finding.Kind;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks a request's approvals, both as the approvers recorded them in the history and as the
 * signing devices logged them.
 */
final class QuorumChecker {
  private final RingFacts ring;
  private final History history;
  private final Logs logs;

  QuorumChecker(RingFacts ring, History history, Logs logs) {
    this.ring = ring;
    this.history = history;
    this.logs = logs;
  }

  /** Returns true if the quorums of t devices approved, so the request must be signed. */
  boolean isApproved(RequestHistory asked) {
    return devices(asked, false) >= ring.threshold();
  }

  /** Returns true if they may have approved, counting unacknowledged decisions as approvals. */
  boolean mayBeApproved(RequestHistory asked) {
    return devices(asked, true) >= ring.threshold();
  }

  private long devices(RequestHistory asked, boolean unsureToo) {
    return ring.quorums().keySet().stream()
        .filter(
            device ->
                ring.agentsOf(device).stream().filter(a -> agrees(asked, a, unsureToo)).count()
                    >= ring.quorum(device))
        .count();
  }

  private boolean agrees(RequestHistory asked, String agent, boolean unsureToo) {
    if (asked.unsure.contains(agent)) {
      return unsureToo;
    }
    return history.machines.contains(agent) || "approve".equals(asked.decisions.get(agent));
  }

  /** Checks that each device behind a released signature logged valid approvals from its quorum. */
  void check(RequestHistory asked, LogLine release, List<Finding> findings) {
    long attempt = release.body().number("attempt");
    List<String> devices = release.body().texts("devices");
    Set<String> distinct = new HashSet<>(devices);
    if (distinct.size() < ring.threshold()) {
      findings.add(new Finding(Kind.UNQUORATE, asked.id, "signed by " + devices + " alone"));
    }
    for (String device : distinct) {
      List<LogLine> votes =
          logs.about(asked.id, "vote").stream()
              .filter(vote -> vote.node().equals(device) && vote.isAbout(asked.id, attempt))
              .toList();
      if (votes.isEmpty()) {
        findings.add(
            new Finding(
                Kind.UNRECORDED,
                asked.id,
                device + " signed at attempt " + attempt + " and its log has no vote"));
      } else {
        checkVote(asked, votes.get(0), findings);
      }
    }
  }

  private void checkVote(RequestHistory asked, LogLine vote, List<Finding> findings) {
    Set<String> agreed = new HashSet<>();
    String digest = Fields.ofJws(vote.body().text("signed")).text("digest");
    for (String jws : vote.body().texts("approvals")) {
      Fields approval = Fields.ofJws(jws);
      String name = approval.text("agent");
      boolean counts =
          approval.text("request").equals(asked.id)
              && approval.text("device").equals(vote.node())
              && approval.text("digest").equals(digest)
              && ring.agent(name)
                  .filter(agent -> agent.device().equals(vote.node()))
                  .filter(agent -> Crypto.isSigned(agent.card(), jws))
                  .isPresent();
      if (counts) {
        agreed.add(name);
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
    if (agreed.size() < ring.quorum(vote.node())) {
      findings.add(
          new Finding(
              Kind.UNQUORATE,
              asked.id,
              "%s signed with the approvals of %s, but needs %d"
                  .formatted(vote.node(), agreed, ring.quorum(vote.node()))));
    }
  }
}
