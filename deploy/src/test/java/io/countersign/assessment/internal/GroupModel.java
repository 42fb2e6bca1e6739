package io.countersign.assessment.internal;

import static io.countersign.assessment.internal.SiteCommands.require;

import io.countersign.admin.internal.backup.Ticket;
import io.countersign.assessment.internal.SiteModel.Node;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.CoordinatorReport.Member;
import io.countersign.assessment.internal.facts.DiskReport;
import io.countersign.protocol.evidence.Role;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The coordinators of a {@link SiteModel}: which of them serves, and what they report. */
final class GroupModel {
  enum Fault {
    NONE,
    /** The other coordinators cannot reach its API port. */
    FIREWALL,
    CLOCK,
    DATABASE
  }

  private final SiteModel model;
  private final Set<Node> regrouped = new HashSet<>();

  GroupModel(SiteModel model) {
    this.model = model;
  }

  List<Node> members() {
    return model.ring.inForce(Role.COORDINATOR).stream()
        .map(one -> model.node(one.name()))
        .toList();
  }

  private List<Node> connected() {
    return members().stream()
        .filter(one -> one.runs && one.fault != Fault.FIREWALL && one.fault != Fault.DATABASE)
        .toList();
  }

  Optional<Node> serving() {
    List<Node> voters =
        connected().stream().filter(one -> one.votes || members().size() == 1).toList();
    return voters.stream()
        .filter(one -> one.fault == Fault.NONE && 2 * voters.size() > members().size())
        .findFirst();
  }

  /** Lets the leader add the coordinators that have no vote. */
  void settle() {
    if (serving().isPresent()) {
      connected().forEach(one -> one.votes = true);
    }
  }

  /** Starts a new group, once most coordinators have agreed to it. */
  void regroup(Node node, Node source) {
    require(node.runs && source.runs, "a coordinator is away");
    if (regrouped.isEmpty()) {
      long left = members().stream().filter(one -> one.votes && one.hasFiles).count();
      require(2 * left < members().size(), "the old group could still serve");
      require(source.votes || left == 0, "another journal is newer");
    }
    regrouped.add(node);
    if (2 * regrouped.size() > members().size()) {
      regrouped.forEach(one -> one.votes = true);
    }
  }

  CoordinatorReport report() {
    Optional<Node> reporter = serving().or(() -> connected().stream().findFirst());
    if (members().size() == 1 || reporter.isEmpty()) {
      return CoordinatorReport.NONE;
    }
    return new CoordinatorReport(
        CoordinatorReport.VERSION,
        reporter.get().name,
        CoordinatorReport.GROUP,
        /* forming= */ false,
        members().stream()
            .map(one ->
                new Member(
                    one.name,
                    state(one),
                    isVoting(one) ? 1 : -1,
                    "",
                    restoreOf(one),
                    DiskReport.NONE))
            .toList());
  }

  private String restoreOf(Node node) {
    return node.ticket.filter(any -> connected().contains(node)).map(Ticket::id).orElse("");
  }

  private boolean isVoting(Node node) {
    return node.votes && connected().contains(node);
  }

  private String state(Node node) {
    if (!node.runs || node.fault == Fault.FIREWALL) {
      return Member.SILENT;
    }
    if (node.fault == Fault.DATABASE) {
      return Member.OTHER_STORE;
    }
    if (!node.votes) {
      return Member.JOINING;
    }
    if (node.fault == Fault.CLOCK) {
      return Member.UNREADY;
    }
    return serving().equals(Optional.of(node)) ? Member.SERVING : Member.READY;
  }
}
