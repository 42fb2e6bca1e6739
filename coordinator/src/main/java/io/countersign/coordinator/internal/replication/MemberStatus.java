package io.countersign.coordinator.internal.replication;

import io.countersign.assessment.internal.facts.DiskReport;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.internal.form.MayLack;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The status that a coordinator sends to the other coordinators every second, from which they
 * decide who founds, joins and leads their Raft group. A stolen coordinator may lie in it.
 *
 * @param id its id in the group, or empty
 * @param group the group's id, or empty
 * @param committed the index of the last entry that it knows to be committed
 * @param record the number of its configuration record
 * @param clock its time, in milliseconds since 1970
 * @param heard the highest {@code committed} that it has heard from each other member, by id
 * @param problem why it cannot take part, or empty
 * @param order the text ({@link RegroupOrder#terms}) of its operator's order to start a new group,
 *     or empty
 * @param restore the id of its last restore from a backup, or empty
 * @param disk release 0.8.0 sends none
 */
@MayLack("disk")
public record MemberStatus(
    Stage stage,
    String id,
    String group,
    Duty duty,
    long term,
    long committed,
    Voters voters,
    long record,
    long clock,
    int apiPort,
    Map<String, Long> heard,
    String problem,
    String order,
    String restore,
    DiskReport disk) {
  public MemberStatus {
    disk = Objects.requireNonNullElse(disk, DiskReport.NONE);
  }

  /** How far a coordinator has come on its way into the group. */
  public enum Stage {
    /** It uses PostgreSQL, and so belongs in no group. */
    DATABASE,
    /** It has no id and no data. */
    EMPTY,
    /** It has no id, and the journal that it wrote as the ring's only coordinator. */
    OWN_JOURNAL,
    /** It has no id, and a former member's journal, which may be out of date. */
    OLD_REPLICA,
    /** Its operator has ordered a new group. It keeps its former id until that forms. */
    REGROUPING,
    /** It has an id, and waits until the leader has added it. */
    JOINING,
    /** It votes. */
    VOTER,
    /** It keeps its id, and casts no vote until it has replaced its damaged journal. */
    REPAIRING,
    /** It keeps its id, and casts no vote until its disk has room. */
    FULL,
    /** It has an id, but its log cannot be used, so it must take a new one. */
    DAMAGED;

    boolean lacksId() {
      return this == EMPTY || this == OWN_JOURNAL || this == OLD_REPLICA;
    }
  }

  /** What a member does in the group. */
  public enum Duty {
    /** It follows, and could not serve now. */
    UNREADY,
    /** It follows, and would serve if it led. */
    READY,
    /** It leads, and does not serve. */
    LEADING,
    /** It leads and serves. */
    SERVING;

    boolean leads() {
      return this == LEADING || this == SERVING;
    }
  }

  /**
   * The ids that vote, as one member knows them.
   *
   * @param index the index of the log entry that names them
   */
  public record Voters(List<String> ids, long index) {
    static final Voters NONE = new Voters(List.of(), -1);
  }

  /**
   * Builds a status from its parts. Without further ones, it is that of a coordinator with no id,
   * no Raft server, no order and no problem.
   */
  static final class Builder {
    private final Stage stage;
    private final long record;
    private final long clock;
    private final int apiPort;
    private String id = "";
    private String group = "";
    private Duty duty = Duty.UNREADY;
    private long term;
    private long committed = -1;
    private Voters voters = Voters.NONE;
    private Map<String, Long> heard = Map.of();
    private String problem = "";
    private String order = "";
    private String restore = "";
    private DiskReport disk = DiskReport.NONE;

    Builder(Stage stage, long record, long clock, int apiPort) {
      this.stage = stage;
      this.record = record;
      this.clock = clock;
      this.apiPort = apiPort;
    }

    Builder identity(String id, String group) {
      this.id = id;
      this.group = group;
      return this;
    }

    /** Sets what only a running Raft server knows. */
    Builder server(Duty duty, long term, long committed, Voters voters) {
      this.duty = duty;
      this.term = term;
      this.committed = committed;
      this.voters = voters;
      return this;
    }

    Builder heard(Map<String, Long> heard) {
      this.heard = heard;
      return this;
    }

    Builder problem(String problem) {
      this.problem = problem;
      return this;
    }

    Builder order(RegroupOrder order) {
      this.order = order.terms();
      return this;
    }

    Builder storage(String restore, DiskReport disk) {
      this.restore = restore;
      this.disk = disk;
      return this;
    }

    MemberStatus build() {
      return new MemberStatus(
          stage, id, group, duty, term, committed, voters, record, clock, apiPort, heard, problem,
          order, restore, disk);
    }
  }

  /**
   * Reads what a coordinator has sent. A later release may add fields.
   *
   * @throws IOException if it is malformed, or has another coordinator's id
   */
  static MemberStatus read(String coordinator, byte[] json) throws IOException {
    MemberStatus status;
    try {
      status = Json.readIgnoringUnknown("status", json, MemberStatus.class);
    } catch (EvidenceException e) {
      throw new IOException("its status cannot be read: " + e.getMessage(), e);
    }
    boolean validNonMember = status.id.isEmpty() && status.group.isEmpty() && !status.duty.leads();
    boolean validMember =
        !status.id.isEmpty()
            && MemberIds.coordinatorOf(status.id).equals(coordinator)
            && MemberIds.isGroup(status.group);
    if (!(validNonMember || validMember)
        || status.heard.containsValue(null)
        || status.voters.ids.contains(null)) {
      throw new IOException("its status has an invalid id");
    }
    return status;
  }
}
