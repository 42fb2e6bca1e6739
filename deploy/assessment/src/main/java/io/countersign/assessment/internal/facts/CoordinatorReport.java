package io.countersign.assessment.internal.facts;

import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.Wording;
import io.countersign.protocol.evidence.internal.form.MayLack;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The current state of all coordinators, as one reports it; the JSON of {@code GET
 * /v1/coordinators}. Readers ignore the fields that they do not know, so a later release may add
 * fields and states.
 *
 * @param version rises when fields are added
 * @param reporter the coordinator that reports
 * @param store where it keeps the requests: one of the constants here, or empty if that is unknown
 * @param forming true while the coordinators set up their first group
 * @param members all coordinators in force; none unless the store is {@link #GROUP}
 * @param settings by coordinator, which it has of the settings that all should share. A coordinator
 *     reports only its own
 */
public record CoordinatorReport(
    int version,
    String reporter,
    String store,
    boolean forming,
    List<Member> members,
    Map<String, List<String>> settings) {
  public static final String PATH = "/v1/coordinators";
  public static final int VERSION = 2;

  /** The journal of a ring's only coordinator. */
  public static final String JOURNAL = "journal";

  /** A journal that the coordinators replicate. */
  public static final String GROUP = "group";

  public static final String DATABASE = "database";

  public static final CoordinatorReport NONE = withoutGroup("", "");

  /** The detail of a coordinator that runs, and does not vote. */
  public static final String NO_VOTE = "has no vote";

  /**
   * One coordinator, as the reporter sees it.
   *
   * @param state one of the constants here
   * @param committed the index of the last entry that it knows to be committed, or -1
   * @param detail why it is silent, or cannot take part; may be empty
   * @param restore the id of its last restore from a backup, which a record must list; may be empty
   * @param disk release 0.8.0 reports none
   */
  @MayLack("disk")
  public record Member(
      String name, String state, long committed, String detail, String restore, DiskReport disk) {
    public static final String SERVING = "serving";

    /** It votes, has the journal, and would take over. */
    public static final String READY = "ready";

    /** It votes, but could not serve. */
    public static final String UNREADY = "unready";

    /** It votes, but lacks what the leader had ten seconds ago. */
    public static final String BEHIND = "behind";

    /** It has no vote, and gets one by itself while the group has a leader. */
    public static final String JOINING = "joining";

    /** It has no vote until it has replaced its damaged journal by another voter's. */
    public static final String REPAIRING = "repairing";

    /** It has no vote until its disk has room. */
    public static final String FULL = "full";

    public static final String SILENT = "silent";

    /** It has a database and the reporter has none, or the other way round. */
    public static final String OTHER_STORE = "other-store";

    public Member {
      disk = Objects.requireNonNullElse(disk, DiskReport.NONE);
    }

    /** Creates a member whose disk is sound, and of which no restore is known. */
    public Member(String name, String state, long committed, String detail) {
      this(name, state, committed, detail, "", DiskReport.NONE);
    }

    public boolean is(String wanted) {
      return state.equals(wanted);
    }

    public boolean votes() {
      return !is(SILENT) && !is(JOINING) && !isSuspended();
    }

    /** Returns true if it has kept its place in the group, and will vote again without a leader. */
    public boolean isSuspended() {
      return is(REPAIRING) || is(FULL);
    }

    public boolean couldServe() {
      return is(SERVING) || is(READY);
    }
  }

  public CoordinatorReport(
      int version, String reporter, String store, boolean forming, List<Member> members) {
    this(version, reporter, store, forming, members, Map.of());
  }

  public CoordinatorReport withSettings(Map<String, List<String>> known) {
    return new CoordinatorReport(version, reporter, store, forming, members, known);
  }

  public static CoordinatorReport withoutGroup(String reporter, String store) {
    return new CoordinatorReport(VERSION, reporter, store, /* forming= */ false, List.of());
  }

  public boolean isGroup() {
    return store.equals(GROUP);
  }

  public Optional<Member> member(String name) {
    return members.stream().filter(one -> one.name().equals(name)).findFirst();
  }

  /** Returns the names of the members that pass a test. */
  public List<String> names(Predicate<Member> wanted) {
    return members.stream().filter(wanted).map(Member::name).toList();
  }

  /**
   * Returns the states that a caller has observed, with those of the coordinators corrected by this
   * report.
   */
  public SignsOfLife addTo(SignsOfLife callersView) {
    return callersView.with(
        members.stream().map(one -> sign(one, callersView.of(one.name()))).toList());
  }

  /**
   * Merges two views of a coordinator. If only the caller or only the reporter reaches it, it runs
   * but is unheard.
   */
  private SignOfLife sign(Member member, Optional<SignOfLife> callersView) {
    String name = member.name();
    String seenByCaller = callersView.map(SignOfLife::state).orElse(SignOfLife.UNASKED);
    if (member.is(Member.SILENT)) {
      String text = "does not answer " + reporter + Wording.aside(member.detail());
      return seenByCaller.equals(SignOfLife.UP)
          ? new SignOfLife(name, SignOfLife.UNHEARD, 0, "runs, but " + text)
          : new SignOfLife(name, SignOfLife.DOWN, -1, text);
    }
    return switch (seenByCaller) {
      case SignOfLife.DOWN ->
          new SignOfLife(name, SignOfLife.UNHEARD, 0, "runs, but does not answer this machine");
      case SignOfLife.UNASKED ->
          new SignOfLife(name, SignOfLife.UP, 0, member.votes() ? "" : NO_VOTE);
      default ->
          member.votes() || member.is(Member.OTHER_STORE)
              ? callersView.orElseThrow()
              : new SignOfLife(name, SignOfLife.UP, 0, NO_VOTE);
    };
  }
}
