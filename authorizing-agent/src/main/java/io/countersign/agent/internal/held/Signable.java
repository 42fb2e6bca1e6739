package io.countersign.agent.internal.held;

import io.countersign.protocol.evidence.AgentCall;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.quorum.ApprovalV2;
import io.countersign.protocol.evidence.internal.quorum.DissentV2;
import io.countersign.protocol.guard.SatelliteOrder;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** The allow-list of a held key: statements that parse strictly and are made in its own name. */
final class Signable {
  private static final String CHECK = "held:message";
  private static final int MAX_CHARS = 32 * 1024;

  /** For each type, the name in which a payload is made. */
  private static final Map<String, Function<byte[], String>> AUTHORS =
      Map.ofEntries(
          Map.entry(Approval.TYPE, Signable::approver),
          Map.entry(Dissent.TYPE, Signable::dissenter),
          Map.entry(AgentCall.TYPE, payload -> Json.read(CHECK, payload, AgentCall.class).agent()),
          Map.entry(Enrolment.TYPE, payload -> Enrolment.read(payload).name()),
          Map.entry(
              SatelliteOrder.TYPE, payload -> Json.read(CHECK, payload, SatelliteOrder.class).by()),
          Map.entry(
              UnlockStatement.TYPE,
              payload -> Json.read(CHECK, payload, UnlockStatement.class).agent()),
          Map.entry(Statement.TYPE, payload -> Json.read(CHECK, payload, Statement.class).agent()),
          Map.entry(
              Revocation.TYPE, payload -> Json.read(CHECK, payload, Revocation.class).principal()),
          Map.entry(DelegationCertificate.TYPE, Signable::principal),
          Map.entry(Pause.TYPE, payload -> Json.read(CHECK, payload, Pause.class).person()),
          Map.entry(Resume.TYPE, payload -> Json.read(CHECK, payload, Resume.class).person()));

  private Signable() {}

  /**
   * Checks a message and describes it for the audit log.
   *
   * @throws EvidenceException if the key does not sign it
   */
  static String require(Octets message, StoredKey key, Ring ring) {
    if (isRehearsal(message, key.name(), ring)) {
      return "rehearsal";
    }
    String input = new String(message.toByteArray(), StandardCharsets.ISO_8859_1);
    Jws jws;
    try {
      jws = Jws.parse(input + ".", AUTHORS.keySet(), MAX_CHARS);
    } catch (EvidenceException e) {
      throw new EvidenceException(
          CHECK, "a held key signs only approvals, refusals, calls and its owner's statements");
    }
    byte[] payload = jws.payload().toByteArray();
    require(
        jws.algorithm().equals("RS256")
            && jws.keyId().equals(key.serial())
            && Objects.requireNonNull(AUTHORS.get(jws.type())).apply(payload).equals(key.name()),
        "the statement is not made in the name of " + key.name());
    if (jws.type().equals(Enrolment.TYPE)) {
      Enrolment enrolment = Enrolment.read(payload);
      require(
          enrolment.userKey().equals(key.userKey().hex())
              && enrolment.agreementKey().equals(key.agreementKey().hex())
              && !enrolment.heldAt().isEmpty(),
          "the enrolment must name the keys of this card and the node that holds them");
    }
    return jws.type() + " " + jws.payloadSha256().hex();
  }

  /** A rehearsal's statement begins with a length, so it is never the signing input of a JWS. */
  private static boolean isRehearsal(Octets message, String name, Ring ring) {
    Octets start =
        new Enc().text("countersign/rehearsal").octets(ring.genesis()).text(name).toOctets();
    return message.length() <= start.length() + 3 * (Integer.BYTES + Question.BYTES)
        && message.hex().startsWith(start.hex());
  }

  private static String approver(byte[] payload) {
    return ApprovalV2.of(payload)
        .map(approval -> author(approval.approval().agent(), approval.via()))
        .orElseGet(() -> Json.read(CHECK, payload, Approval.class).agent());
  }

  private static String dissenter(byte[] payload) {
    return DissentV2.of(payload)
        .map(dissent -> author(dissent.dissent().agent(), dissent.via()))
        .orElseGet(() -> Json.read(CHECK, payload, Dissent.class).agent());
  }

  /**
   * A plain delegate signs in another's name. Every other delegation is signed by the delegation
   * service.
   */
  private static String author(String agent, Via via) {
    if (via.equals(Via.NONE)) {
      return agent;
    }
    require(
        via.statements().isEmpty() && !via.certificate().isEmpty(),
        "a card cannot claim that delegates or holders of a role acted");
    DelegationCertificate certificate = plain(DelegationCertificate.read(via.certificate()));
    return certificate.names().get(0);
  }

  private static String principal(byte[] payload) {
    return plain(Json.read(CHECK, payload, DelegationCertificate.class)).principal();
  }

  private static DelegationCertificate plain(DelegationCertificate certificate) {
    require(
        certificate.kind().equals(DelegationCertificate.PLAIN),
        "a substitution is made with 'countersign card delegate' and used only by its delegates");
    return certificate;
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException(CHECK, detail);
    }
  }
}
