package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.key.AdminKey;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SessionId;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The documents that the admin key ({@code swa}) signs during a ceremony. Every party computes
 * their exact bytes from the plan, the roster and the dealt keys:
 *
 * <pre>
 * round 1  the metadata of each key
 * round 2  configuration record 0, which contains those signatures, and the certificates of the
 *          admin key itself, of each device and of each approver
 * </pre>
 *
 * <p>Only the results of round 2 confer any authority, and they arrive in a single message.
 */
public final class Outputs {
  /** The number of signing rounds. */
  public static final int ROUNDS = 2;

  private static final String RECORD = "ring";
  private static final String KEY = "key/";
  private static final String CERTIFICATE = "certificate/";

  private final Plan plan;
  private final Members members;
  private final Deal deal;
  private final String roster;
  private final AdminKey admin;
  private final Certificates.Holder authority;

  /**
   * One document to be signed.
   *
   * @param name such as {@code key/main}, {@code certificate/amber} or {@code ring}
   * @param header the session header, which binds the ceremony, the roster, the dealt keys and the
   *     name
   */
  public record Output(String name, Octets toBeSigned, SessionHeader header) {}

  /**
   * Prepares the documents.
   *
   * @param roster the roster's hash
   */
  Outputs(Plan plan, Members members, Deal deal, String roster) {
    this.plan = plan;
    this.members = members;
    this.deal = deal;
    this.roster = roster;
    this.admin = AdminKey.of(deal.swa());
    this.authority =
        new Certificates.Holder(
            plan.ring(), "authority", RingRecord.SWA, Octets.of(admin.key().getEncoded()));
  }

  /**
   * Returns the documents of a round.
   *
   * @param first the verified signatures of round 1; empty in round 1
   */
  public List<Output> of(int round, List<Octets> first) {
    List<Output> outputs = new ArrayList<>();
    if (round == 1) {
      plan.keys()
          .forEach(key -> outputs.add(output(KEY + key.name(), "", keyRecord(key).octets())));
      return outputs;
    }
    outputs.add(output(RECORD, "", ringRecord(first).octets()));
    certified()
        .forEach((name, subject) ->
            outputs.add(output(CERTIFICATE + name, name, toBeSigned(subject).toByteArray())));
    return outputs;
  }

  /**
   * Assembles the ceremony's result.
   *
   * @param second the verified signatures of round 2
   * @throws io.countersign.protocol.evidence.EvidenceException if the configuration record is
   *     invalid, which would be a bug
   */
  Outcome outcome(List<Octets> first, List<Octets> second) {
    Jws record = ringRecord(first).with(second.get(0).toByteArray());
    Ring ring = Ring.pinned(record.text(), record.payloadSha256());
    Map<String, Octets> certificates = new LinkedHashMap<>();
    certified()
        .forEach((name, subject) ->
            certificates.put(
                name,
                Certificates.signed(
                    toBeSigned(subject),
                    admin.certificateAlgorithm(),
                    second.get(1 + certificates.size()).toByteArray())));
    return new Outcome(record.text(), ring.hash(), certificates, List.of());
  }

  private Map<String, Certificates.Holder> certified() {
    Map<String, Certificates.Holder> subjects = new LinkedHashMap<>();
    subjects.put(RingRecord.SWA, authority);
    plan.seats(Role.DEVICE)
        .forEach(seat -> subjects.put(seat.name(), members.deviceHolder(seat.name())));
    plan.agents().forEach(agent -> subjects.put(agent.name(), members.agentHolder(agent)));
    return subjects;
  }

  private Octets toBeSigned(Certificates.Holder subject) {
    return Certificates.toBeSigned(
        authority, subject, admin.certificateAlgorithm(), plan.issued(), plan.notAfter());
  }

  private Jws.Unsigned keyRecord(PlanKey key) {
    return admin.unsigned(KeyRecord.TYPE, Json.write(deal.keyRecord(key)));
  }

  private Jws.Unsigned ringRecord(List<Octets> first) {
    List<RingRecord.KeyEntry> keys = new ArrayList<>();
    for (int i = 0; i < plan.keys().size(); i++) {
      PlanKey key = plan.keys().get(i);
      keys.add(
          new RingRecord.KeyEntry(
              keyRecord(key).with(first.get(i).toByteArray()).text(), deal.entries(key.name())));
    }
    RingRecord record =
        new RingRecord(
            RingRecord.VERSION,
            plan.ring(),
            0,
            RingRecord.NO_PREVIOUS,
            plan.issued(),
            members.parties(),
            members.agents(),
            keys,
            plan.guards());
    Configuration content = new Configuration(record, plan.access().policy());
    return admin.unsigned(
        RingRecord.TYPE,
        plan.v() == Plan.VERSION
            ? content.firstPayload()
            : content.firstPayload(Plan.recordVersion(plan.v())));
  }

  /**
   * Chooses the signers of a document: the first t devices. A device signs its own certificate only
   * if there are too few others.
   *
   * @param subject the name of the device that the document certifies, if any
   * @return device indices, ascending
   */
  private static List<Integer> signers(Plan plan, String subject) {
    List<String> devices = plan.swa().devices();
    return Stream.concat(
            devices.stream().filter(device -> !device.equals(subject)),
            devices.stream().filter(device -> device.equals(subject)))
        .limit(plan.swa().threshold())
        .map(device -> devices.indexOf(device) + 1)
        .sorted()
        .toList();
  }

  /** Returns the names of all devices that sign in a round, in index order. */
  static List<String> speakers(Plan plan, int round) {
    List<String> devices = plan.swa().devices();
    Stream<String> subjects =
        round == 1 ? Stream.of("") : Stream.concat(Stream.of(""), devices.stream());
    return subjects
        .flatMap(subject -> signers(plan, subject).stream())
        .distinct()
        .sorted()
        .map(index -> devices.get(index - 1))
        .toList();
  }

  private Output output(String name, String subject, byte[] toBeSigned) {
    PublicRecord swa = deal.swa();
    List<Integer> signers = signers(plan, subject);
    Octets octets = Octets.of(toBeSigned);
    Octets session =
        new Enc()
            .text("countersign/ceremony-sign")
            .text(plan.id())
            .text(roster)
            .text(deal.hash())
            .text(name)
            .sha256();
    return new Output(
        name,
        octets,
        new SessionHeader(
            swa.keyId(),
            swa.epoch(),
            new SessionId(session),
            admin.algorithm(),
            octets.sha256(),
            Octets.EMPTY,
            SigningMode.PARALLEL,
            swa.phf().rowsSeparating(signers).get(0),
            signers));
  }
}
