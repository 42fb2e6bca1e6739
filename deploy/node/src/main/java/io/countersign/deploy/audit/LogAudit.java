package io.countersign.deploy.audit;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.LogArchive;
import io.countersign.protocol.log.LogDamaged;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogVerification;
import io.countersign.protocol.log.LogVerification.Damaged;
import io.countersign.protocol.log.LogVerification.Result;
import io.countersign.protocol.log.LogVerification.Sound;
import io.countersign.protocol.log.NodeIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Verifies audit logs independently of the nodes that wrote them. It checks every line and seal
 * against the identity keys in the configuration record, and trusts nothing in the log's directory.
 * It changes nothing and takes no lock, so it can audit a running node.
 *
 * <p>Memory is bounded by one log batch and one {@link WitnessCheck} batch of checkpoints. Use it
 * from one thread at a time.
 */
public final class LogAudit {
  private static final LogHead NONE = new LogHead(0, "0".repeat(64));

  private final Ring ring;

  /**
   * @param ring the verified configuration, whose identity keys seal the logs
   */
  public LogAudit(Ring ring) {
    this.ring = ring;
  }

  /**
   * The result of auditing one log.
   *
   * @param node the log's expected or claimed owner
   * @param role that node's role, or empty if the ring has no such node
   * @param serial the serial of its identity key, 32 hexadecimal digits, or empty
   * @param result sound, or the first bad entry
   * @param witnesses the other nodes' logs that were compared
   * @param contradictions checkpoints that the node signed and its log lacks
   */
  public record Finding(
      String node,
      String role,
      String serial,
      LogFolder folder,
      Result result,
      List<WitnessLog> witnesses,
      Contradictions contradictions) {
    public Finding {
      witnesses = List.copyOf(witnesses);
    }

    /** Returns true if neither this log nor any witness shows a problem. */
    public boolean isSound() {
      return result instanceof Sound
          && contradictions.count() == 0
          && witnesses.stream().allMatch(WitnessLog::isSound);
    }
  }

  /**
   * Another node's log, and what it recorded about the audited node.
   *
   * @param heads the number of checkpoints in it that the audited node signed
   * @param newest the highest position among them, or 0
   * @param wrong the first entry with a checkpoint that the audited node did not sign, or 0
   */
  public record WitnessLog(Finding log, long heads, long newest, long wrong) {
    public boolean isSound() {
      return log.isSound() && wrong == 0;
    }
  }

  /**
   * Audits one log.
   *
   * @param given a log directory, or a node directory that contains {@code log}
   * @param node the expected owner; if empty, the owner named in the first entry
   * @throws IllegalArgumentException if the directory is a link or missing, if it holds no log and
   *     no node was named, or if the ring has no such node
   * @throws IOException if it cannot be read
   */
  public Finding audit(Path given, Optional<String> node) throws IOException {
    return audit(given, node, List.of());
  }

  /**
   * Audits a log against other nodes' logs: it must contain every checkpoint that they hold with
   * this node's signature. The witnesses are read first, so the ring may keep running. A rollback
   * that the log itself records is also a finding, even if an operator has accepted it.
   *
   * @param others the directories of other nodes' logs
   * @throws IllegalArgumentException as {@link #audit(Path, Optional)} does for any of the
   *     directories, or if a witness is a log of the same node
   */
  public Finding audit(Path given, Optional<String> node, List<Path> others) throws IOException {
    return audit(given, node, others, List.of());
  }

  /**
   * As {@link #audit(Path, Optional, List)}, for logs whose archived segments were taken elsewhere.
   * A missing one is damage. Only a service's archive is passed over, if none is given.
   *
   * @param archives their directories. Each belongs to the log of which it has the first segment,
   *     or else to the audited one
   */
  public Finding audit(Path given, Optional<String> node, List<Path> others, List<Path> archives)
      throws IOException {
    Owner owner = owner(given, node);
    if (owner.party().isEmpty()) {
      return owner.unknown();
    }
    Ring.Party party = owner.party().get();
    archives.forEach(LogFolder::requireFolder);
    List<Path> own = ownArchives(others, archives);
    boolean whole = party.role() != Role.SERVICE || !own.isEmpty();
    WitnessCheck check =
        new WitnessCheck(
            owner.folder().path(),
            party,
            otherKeys(party),
            whole ? Optional.of(own) : Optional.empty());
    List<WitnessLog> witnesses = new ArrayList<>();
    for (Path other : others) {
      witnesses.add(witness(other, archivesOf(other, archives), party, check));
    }
    Result result = check.finish();
    return finding(owner.folder(), party, result, witnesses, check.contradictions());
  }

  /** Audits a node's log without its archived segments. */
  public Finding auditLive(Path given, String node) throws IOException {
    LogFolder folder = LogFolder.of(given);
    Ring.Party party = writer(party(node), folder);
    WitnessCheck check = new WitnessCheck(folder.path(), party, otherKeys(party), Optional.empty());
    return finding(folder, party, check.finish(), List.of(), check.contradictions());
  }

  /** Returns the archives that belong to none of the witnesses, and so to the audited log. */
  public static List<Path> ownArchives(List<Path> witnesses, List<Path> archives)
      throws IOException {
    List<Path> own = new ArrayList<>(archives);
    for (Path witness : witnesses) {
      own.removeAll(archivesOf(witness, archives));
    }
    return own;
  }

  private static List<Path> archivesOf(Path log, List<Path> archives) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path archive : archives) {
      Optional<NodeIdentity> owner = claimed(archive);
      if (owner.isPresent() && owner.equals(claimed(LogFolder.of(log).path()))) {
        found.add(archive);
      }
    }
    return found;
  }

  private static Optional<NodeIdentity> claimed(Path folder) throws IOException {
    try {
      return LogVerification.claimed(folder);
    } catch (LogDamaged e) {
      return Optional.empty(); // Verification reports the damage.
    }
  }

  private WitnessLog witness(Path given, List<Path> archives, Ring.Party of, WitnessCheck check)
      throws IOException {
    Owner owner = owner(given, Optional.empty());
    if (owner.party().isEmpty()) {
      return new WitnessLog(owner.unknown(), 0, 0, 0);
    }
    Ring.Party party = owner.party().get();
    if (party.name().equals(of.name())) {
      throw new IllegalArgumentException(
          owner.folder().path()
              + " is a log of "
              + of.name()
              + " itself: a witness is the log of another node");
    }
    WitnessCheck.Collector collector = check.collector(party.name());
    Result result =
        LogArchive.verifyWhole(
            owner.folder().path(), archives, identity(party), party::verify, collector);
    Finding heard = finding(owner.folder(), party, result, List.of(), Contradictions.NONE);
    return new WitnessLog(heard, collector.heads(), collector.newest(), collector.wrong());
  }

  /**
   * The expected or claimed owner of a log directory.
   *
   * @param claimed the name in the first entry, or empty
   * @param party that node, if the ring has it
   * @param why the damage to report if there is no such party
   */
  private record Owner(
      LogFolder folder, String claimed, Optional<Ring.Party> party, Optional<Damaged> why) {
    Finding unknown() {
      return new Finding(
          claimed, "", "", folder, why.orElseThrow(), List.of(), Contradictions.NONE);
    }
  }

  private Owner owner(Path given, Optional<String> node) throws IOException {
    LogFolder folder = LogFolder.of(given);
    if (node.isPresent()) {
      return new Owner(
          folder, node.get(), Optional.of(writer(party(node.get()), folder)), Optional.empty());
    }
    if (folder.segments() == 0) {
      throw new IllegalArgumentException(
          "there is no log in "
              + folder.path()
              + ": give the directory that holds log-000001.jsonl, or --node NAME if a log of that"
              + " node must be there");
    }
    String first = folder.path().resolve("log-000001.jsonl").toString();
    Optional<NodeIdentity> claimed;
    try {
      claimed = LogVerification.claimed(folder.path());
    } catch (LogDamaged e) {
      return unowned(folder, "", new Damaged(e.file(), e.line(), 0, NONE, e.reason()));
    }
    if (claimed.isEmpty()) {
      String reason = "no genesis record names the log's owner; give it with --node NAME";
      return unowned(folder, "", new Damaged(first, 1, 1, NONE, reason));
    }
    String name = claimed.get().name();
    Optional<Ring.Party> party = ring.party(name);
    if (party.isEmpty()) {
      String reason =
          "the log is of node " + name + ", and ring " + ring.name() + " has none of that name";
      return unowned(folder, name, new Damaged(first, 1, 1, NONE, reason));
    }
    return new Owner(folder, name, Optional.of(writer(party.get(), folder)), Optional.empty());
  }

  /** Returns the node's entry with the key that the log names, if a record replaced that key. */
  private Ring.Party writer(Ring.Party node, LogFolder folder) throws IOException {
    Optional<String> serial = claimed(folder.path()).map(NodeIdentity::serial);
    return otherKeys(node).stream()
        .filter(was -> serial.equals(Optional.of(was.serial())))
        .findFirst()
        .orElse(node);
  }

  private List<Ring.Party> otherKeys(Ring.Party node) {
    return ring.history(node.name()).stream()
        .filter(other -> !other.serial().equals(node.serial()))
        .toList();
  }

  private static Owner unowned(LogFolder folder, String claimed, Damaged why) {
    return new Owner(folder, claimed, Optional.empty(), Optional.of(why));
  }

  private static NodeIdentity identity(Ring.Party party) {
    return new NodeIdentity(party.name(), party.serial());
  }

  private static Finding finding(
      LogFolder folder,
      Ring.Party party,
      Result result,
      List<WitnessLog> witnesses,
      Contradictions contradictions) {
    return new Finding(
        party.name(),
        party.role().label(),
        party.serial(),
        folder,
        result,
        witnesses,
        contradictions);
  }

  private Ring.Party party(String name) {
    return ring.party(name)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "ring "
                    + ring.name()
                    + " has no node '"
                    + Name.printable(name)
                    + "'; it has "
                    + ring.parties().stream().map(Ring.Party::name).toList()));
  }
}
