package io.countersign.coordinator.internal.event;

import io.countersign.coordinator.CoordinatorSetup;
import io.countersign.coordinator.JournalEvidence;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.EvidenceFile.Signer;
import io.countersign.protocol.offline.LineStatement;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.EnvelopeSealer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Builds the evidence of a signed request from its journaled events alone, so that every
 * coordinator returns the same file. Thread-safe. Secrets: the identity key, behind its signer.
 */
public final class EvidenceWriter {
  private final String node;
  private final Ring ring;
  private final EnvelopeSealer.Signer identity;

  public EvidenceWriter(CoordinatorSetup setup) {
    this.node = setup.name();
    this.ring = setup.ring();
    this.identity = setup.identity();
  }

  /** Returns the evidence of a signed request. */
  public JournalEvidence of(RequestState stored) {
    return of(stored, ring, this::statement);
  }

  /**
   * Returns the evidence of a signed request. For an entry of a long batch, the list is empty: the
   * caller takes it from the batch's own events. For a slice, it is that of the first entry.
   *
   * @param statement signs the statement about the log line, for old events that lack one
   */
  public static JournalEvidence of(
      RequestState stored, Ring ring, UnaryOperator<String> statement) {
    RequestEvent.AttemptPlanned plan = stored.last().orElseThrow();
    RequestEvent.Signed signed = (RequestEvent.Signed) stored.ending().orElseThrow();
    boolean logged = !signed.line().isEmpty();
    EvidenceFile file =
        new EvidenceFile(
            EvidenceFile.TYPE,
            EvidenceFile.VERSION,
            List.of(),
            stored.resolved().signed().jws().text(),
            signed.attempt(),
            plan.mode(),
            stored.resolved().record().phf().index(plan.row()),
            signers(stored, plan, signed),
            logged && signed.statement().isEmpty()
                ? statement.apply(signed.line())
                : signed.statement());
    EvidenceFile covered =
        stored.mandate().cover().map(cover -> file.under(cover.use(cover.content()))).orElse(file);
    return new JournalEvidence(
        stored.resolved().slice().isPresent()
            ? ofEntry(stored.resolved(), covered, signed.signature(), 0)
            : covered,
        logged ? LogRecord.ofLine(signed.line()).number("record") : ring.sequence());
  }

  /** Returns the evidence of the entry with this index in a slice, from that of any entry. */
  public static EvidenceFile ofEntry(
      ResolvedRequest slice, EvidenceFile any, Octets signatures, int index) {
    return any.ofEntry(
        Slice.first(slice.request()) + index,
        signatures.split(KeyType.signatureBytes(slice.key())).get(index));
  }

  /** Signs a statement that a line is in this coordinator's audit log. */
  public String statement(String line) {
    String serial = ring.party(node).orElseThrow().serial();
    return LineStatement.sign(node, line, serial, identity::sign);
  }

  private static List<Signer> signers(
      RequestState stored, RequestEvent.AttemptPlanned plan, RequestEvent.Signed signed) {
    Map<Integer, Octets> votes =
        signed.votes().stream()
            .collect(Collectors.toMap(DeviceProtocol.Vote::device, DeviceProtocol.Vote::signature));
    Map<Integer, DeviceProtocol.Hop> values =
        (signed.hops().isEmpty()
                ? signed.partials().stream()
                    .map(
                        p -> new DeviceProtocol.Hop(p.device(), p.y(), Octets.EMPTY, p.signature()))
                : signed.hops().stream())
            .collect(Collectors.toMap(DeviceProtocol.Hop::device, Function.identity()));
    return plan.order().stream()
        .map(device -> {
          DeviceProtocol.Hop value = values.get(device);
          Octets vote = votes.get(device);
          if (value == null || vote == null) {
            throw new IllegalStateException(
                "the journal has a signature without the vote or value of device " + device);
          }
          return new Signer(
              device, approvals(stored, device), vote, value.y(), value.proof(), value.signature());
        })
        .toList();
  }

  /**
   * Returns every approval for a device that was not withdrawn. The verifier counts those that were
   * valid at the time.
   */
  private static List<String> approvals(RequestState stored, int device) {
    Map<String, SignedApproval> own =
        stored.approvals().getOrDefault(stored.resolved().nameOf(device), Map.of());
    // A signer without approvals of its own signed a local change, which one device's people
    // approve.
    Collection<Map<String, SignedApproval>> used =
        own.isEmpty() ? stored.approvals().values() : List.of(own);
    return used.stream()
        .flatMap(ofDevice -> ofDevice.values().stream())
        .filter(approval -> stands(stored, approval.approval()))
        .map(approval -> approval.jws().text())
        .sorted()
        .toList();
  }

  private static boolean stands(RequestState stored, Approval approval) {
    return approval.issued() > stored.withdrawn().getOrDefault(approval.agent(), 0L);
  }
}
