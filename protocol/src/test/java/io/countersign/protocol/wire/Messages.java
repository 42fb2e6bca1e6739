package io.countersign.protocol.wire;

import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.internal.x509.CopyMessage;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol.AgentProbe;
import io.countersign.protocol.wire.AgentProtocol.AgentState;
import io.countersign.protocol.wire.AgentProtocol.Approved;
import io.countersign.protocol.wire.AgentProtocol.AskApproval;
import io.countersign.protocol.wire.AgentProtocol.Declined;
import io.countersign.protocol.wire.DeviceProtocol.DeviceState;
import io.countersign.protocol.wire.DeviceProtocol.Hop;
import io.countersign.protocol.wire.DeviceProtocol.HopSigned;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.Probe;
import io.countersign.protocol.wire.DeviceProtocol.Prove;
import io.countersign.protocol.wire.DeviceProtocol.Proved;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.DeviceProtocol.SignHop;
import io.countersign.protocol.wire.DeviceProtocol.SignPartially;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A fixed sample message of each type. */
final class Messages {
  private static final Octets REQUEST = filled(32, 1);
  private static final Octets HEADER = filled(32, 2);
  private static final Octets SIGNATURE = filled(64, 3);
  private static final Octets Y = filled(256, 4);
  private static final List<Vote> VOTES = List.of(new Vote(1, SIGNATURE), new Vote(3, SIGNATURE));

  private Messages() {}

  /** Returns the samples by type name. */
  static Map<String, WireMessage> all() {
    Question question = new Question("amber", HEADER, HEADER, Octets.EMPTY, Octets.EMPTY);
    return Stream.of(
            new Prepare(
                REQUEST,
                "header.payload.signature",
                filled(5, 5),
                new Plan(1, "parallel", filled(32, 6), 0, 7, List.of(1, 3)),
                HEADER,
                List.of("a.b.c", "d.e.f")),
            new DeviceProtocol.PrepareUse(
                new Prepare(
                    REQUEST,
                    "a.b.c",
                    null,
                    new Plan(1, "serial", filled(32, 6), 0, 7, List.of(1, 3)),
                    HEADER,
                    List.of("d.e.f")),
                new Use("g.h.i", filled(5, 5), 2)),
            new TransferProtocol.ContentPiece(HEADER, 2_000_000, 5, filled(5, 5)),
            new TransferProtocol.ContentReceived(HEADER, 10),
            new TransferProtocol.Detached(HEADER, "prepare", filled(5, 5)),
            new Voted(REQUEST, 1, HEADER, 3, SIGNATURE),
            new SignPartially(REQUEST, 1, HEADER, VOTES),
            new PartiallySigned(REQUEST, 1, HEADER, 3, Y, SIGNATURE),
            new SignHop(
                REQUEST, 2, HEADER, VOTES, List.of(new Hop(3, Y, filled(96, 8), SIGNATURE))),
            new HopSigned(REQUEST, 2, HEADER, new Hop(1, Y, Octets.EMPTY, SIGNATURE)),
            new DeviceProtocol.DecryptPartially(
                new DeviceProtocol.SignPartially(REQUEST, 1, HEADER, List.of()), filled(96, 8)),
            new Prove(REQUEST, 1, HEADER),
            new DeviceProtocol.ProveEntry(new Prove(REQUEST, 1, HEADER), 3),
            new DeviceProtocol.ProveHop(
                REQUEST, 2, HEADER, List.of(new Hop(3, Y, filled(96, 8), SIGNATURE))),
            new Proved(REQUEST, 1, HEADER, 3, filled(96, 8)),
            new DeviceProtocol.Veto(REQUEST, "header.payload.signature", "a.b.c"),
            new DeviceProtocol.Vetoed(REQUEST, "amber"),
            new DeviceProtocol.Revoke(REQUEST, "a.b.c"),
            new DeviceProtocol.Revoked(REQUEST, "amber"),
            DeviceProtocol.enclose(new CopyMessage.KeepCopies(4, "ca", filled(80, 7))),
            new DeviceProtocol.AskCrl(1, "ca", 0, 10),
            new DeviceProtocol.ShowCrl(2, "ca", 0, 1, filled(80, 5)),
            new DeviceProtocol.ShowExpired(3, "ca", List.of(filled(80, 6))),
            new DeviceProtocol.CrlKnown(1, "7", HEADER, 1, List.of("a:1577836800:1")),
            new DeviceProtocol.AskLocks(List.of(HEADER)),
            new DeviceProtocol.Locks(
                List.of(new LockState("main", "locked", 1, List.of("ann"), HEADER, "a.b.c", ""))),
            new DeviceProtocol.Unlock(
                REQUEST,
                "a.b.c",
                Octets.EMPTY,
                List.of("d.e.f"),
                List.of(new UnlockAnswer("ann", HEADER, filled(91, 3), filled(80, 4)))),
            new DeviceProtocol.Relock(REQUEST),
            new DeviceProtocol.AskSources(),
            new DeviceProtocol.Sources(List.of(new DeviceProtocol.SourceSilence("pulse", 700))),
            new AgentProtocol.AskAnswer(REQUEST, "ann", "amber", "a.b.c", "d.e.f", "g.h.i"),
            new AgentProtocol.Answered(
                REQUEST, "amber", new UnlockAnswer("ann", HEADER, filled(91, 3), filled(80, 4))),
            new DeviceProtocol.Unlocking(
                REQUEST, 2, List.of("ann"), List.of("bob"), "", false, "void"),
            new Refused(REQUEST, 1, "amber", Refusal.notAuthorized("quorum", "1 of 2", 1, 2)),
            new DeviceProtocol.Heads(List.of(new HeadStatement("cobalt", 9, HEADER, SIGNATURE))),
            new ServerProtocol.Pass(REQUEST, 1, ServerProtocol.Urgency.ATTEMPT, filled(80, 9)),
            new ServerProtocol.TurnedAway(REQUEST, 1, Refusal.busy("256 messages wait", 250)),
            new ServerProtocol.ServerState(
                new HeadStatement("amber-server", 5, HEADER, SIGNATURE),
                3,
                true,
                1,
                List.of(new DeviceProtocol.LockedOut("coordinator", 2, 60_000))),
            new DeviceProtocol.NextRecord("e30.e30.AA"),
            new DeviceProtocol.NextRecords(7, List.of("e30.e30.AA", "e30.e30.AQ")),
            new DeviceProtocol.AskRecord(7),
            new DeviceProtocol.RouteHop(REQUEST, 1, "amber", "cobalt"),
            new DeviceProtocol.RoutedHop(
                List.of(new Hop(3, Y, Octets.EMPTY, SIGNATURE)),
                new HopSigned(REQUEST, 1, HEADER, new Hop(1, Y, Octets.EMPTY, SIGNATURE)),
                false),
            new DeviceProtocol.RoutedPartial(
                new PartiallySigned(REQUEST, 1, HEADER, 3, Y, SIGNATURE)),
            new DeviceProtocol.RoutedRefusal(
                List.of(new Hop(3, Y, Octets.EMPTY, SIGNATURE)),
                new Refused(REQUEST, 1, "basalt", Refusal.busy("full", 20))),
            new ServerProtocol.PassRoute(
                new DeviceProtocol.RouteHop(REQUEST, 1, "amber", ""),
                new ServerProtocol.Pass(REQUEST, 1, ServerProtocol.Urgency.ATTEMPT, Y)),
            new AgentProtocol.AgentNextRecord("e30.e30.AA"),
            new AgentProtocol.AgentNextRecords(7, List.of("e30.e30.AA", "e30.e30.AQ")),
            new ServerProtocol.ServerNextRecord("e30.e30.AA"),
            new ServerProtocol.ServerNextRecords(7, List.of("e30.e30.AA", "e30.e30.AQ")),
            new DeviceProtocol.HeadTold(new HeadStatement("amber", 99, HEADER, SIGNATURE)),
            new AgentProtocol.AgentHeads(List.of(new HeadStatement("amber", 7, HEADER, SIGNATURE))),
            new AgentProtocol.AgentHeadTold(HeadStatement.NONE),
            new DeviceProtocol.Reshare("Invite", filled(5, 5)),
            new DeviceProtocol.Rehearse(question),
            new DeviceProtocol.Rehearsed(question.unproved("locked", "")),
            new AgentProtocol.RehearseCard(question),
            new AgentProtocol.AskValidator(7, "acme", Octets.ofHex("7b7d")),
            new AgentProtocol.ValidatorAnswered(7, Octets.EMPTY, "dns", "no such name"),
            new AgentProtocol.CardRehearsed(question.unproved("failed", "no card")),
            new Probe(Long.MAX_VALUE),
            new DeviceState(
                7,
                "amber",
                List.of("main/add", "main/mult"),
                "openssl",
                true,
                0,
                REQUEST,
                99,
                HEADER,
                1,
                8,
                200_000_000,
                900,
                List.of(new DeviceProtocol.LockedOut("desk-1", 2, 60_000)),
                List.of(new DeviceProtocol.AlarmCount("missing-beats", "critical", 3))),
            new DeviceProtocol.Halted(7, "amber", "its log cannot be written (Read-only)"),
            new AgentProtocol.AgentHalted(8, "desk-1", "its log cannot be written (Read-only)"),
            new ServerProtocol.ServerHalted("its log cannot be written (Read-only)"),
            new AskApproval(REQUEST, "legal-1", "amber", "header.payload.signature", filled(5, 5)),
            new AgentProtocol.AskChainedApproval(
                REQUEST,
                "legal-1",
                "amber",
                "header.payload.signature",
                filled(5, 5),
                List.of("a.b.c")),
            new Approved(REQUEST, "legal-1", "amber", "a.b.c"),
            new Declined(
                REQUEST, "legal-1", "amber", false, Refusal.busy("64 approvals under way", 250)),
            new AgentProbe(-1),
            new AgentState(8, "desk-1", List.of("legal-1 auto", "legal-2 refuse"), 0, 150_000_000))
        .collect(Collectors.toMap(Wire::typeOf, message -> message));
  }

  static Octets filled(int length, int value) {
    byte[] octets = new byte[length];
    Arrays.fill(octets, (byte) value);
    return Octets.of(octets);
  }
}
