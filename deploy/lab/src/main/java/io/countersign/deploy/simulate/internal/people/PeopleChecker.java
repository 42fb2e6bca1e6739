package io.countersign.deploy.simulate.internal.people;

import io.countersign.deploy.simulate.internal.runtime.Trace;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.QuorumWatch;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that no signature rests on a quorum that was not valid for its bytes (I2, I3). It compares
 * the nodes' durable log entries with what people really signed and with the {@link Roster}s, and
 * shares no validation code with the nodes.
 *
 * <ul>
 *   <li>A result leaves a device only if the approvals of its vote form a quorum under the record
 *       that the device had logged before the handout, or under a later one.
 *   <li>A device logs only a real refusal as a veto, and then neither votes nor signs.
 *   <li>The honest coordinator hands out no signature that rests on fewer than t such results, or
 *       on an approval whose withdrawal it confirmed, or that follows a veto that it confirmed.
 * </ul>
 */
public final class PeopleChecker implements QuorumWatch {
  /** The most time between a decision and the date of its log entry. */
  private static final long LOG_DELAY_SECONDS = 2;

  private final Trace trace;
  private final Membership membership;
  private final int threshold;
  private final Map<String, Roster.Given> signed = new HashMap<>();
  private final Set<String> refusals = new HashSet<>();
  private final Set<String> withdrawn = new HashSet<>();
  private final Map<String, Long> recordOf = new HashMap<>();

  /** One key {@code node request} for each veto that a node has logged or confirmed. */
  private final Set<String> vetoed = new HashSet<>();

  private final Map<Part, List<String>> votes = new HashMap<>();
  private final Map<Part, HandedOut> handouts = new HashMap<>();
  private final Set<Part> quorate = new HashSet<>();

  /** One device's part in one attempt. */
  private record Part(String device, String request, long attempt) {}

  /** The device's record and time, in epoch seconds, when it logged a handout. */
  private record HandedOut(long record, long at) {}

  public PeopleChecker(World world, Membership membership) {
    this.trace = world.trace();
    this.membership = membership;
    this.threshold = world.known().ring().key(Client.KEY).orElseThrow().record().threshold();
  }

  void signs(Roster.Given approval) {
    signed.put(approval.text(), approval);
  }

  void refuses(String dissent) {
    refusals.add(dissent);
  }

  /** Notes that the honest coordinator confirmed the withdrawal of an approval. */
  void withdrew(Roster.Given approval) {
    withdrawn.add(approval.text());
  }

  /** Notes that the honest coordinator confirmed a veto. */
  void vetoed(Octets request) {
    vetoed.add(Site.COORDINATOR + " " + request.hex());
  }

  @Override
  public void logged(String node, String line) {
    if (!line.contains("\"request\":") && !line.contains("node-record-taken")) {
      return;
    }
    LogRecord entry = LogRecord.ofLine(line);
    String request = entry.request().orElse("");
    switch (entry.kind()) {
      case "node-record-taken" -> recordOf.merge(node, entry.number("sequence"), Math::max);
      case "veto" -> {
        require(refusals.contains(entry.text("dissent")), node, "takes a veto that is no refusal");
        vetoed.add(node + " " + request);
        trace.say(node, "has logged a veto");
      }
      case "vote" -> {
        require(!vetoed.contains(node + " " + request), node, "votes after a veto");
        votes.put(new Part(node, request, entry.number("attempt")), entry.texts("approvals"));
      }
      case "release", "hop-start" -> {
        require(!vetoed.contains(node + " " + request), node, "releases after a veto");
        handouts.putIfAbsent(
            new Part(node, request, entry.number("attempt")),
            new HandedOut(recordOf.getOrDefault(node, 1L), entry.at().getEpochSecond()));
      }
      case "signature-released" -> checkSignature(node, request, entry);
      default -> {}
    }
  }

  @Override
  public void left(String device, WireMessage message) {
    if (message instanceof DeviceProtocol.PartiallySigned m) {
      checkResult(device, m);
    } else if (message instanceof DeviceProtocol.HopSigned m) {
      checkResult(device, m);
    }
  }

  private void checkResult(String device, DeviceProtocol.Act result) {
    Part part = new Part(device, result.request().hex(), result.attempt());
    HandedOut handedOut = handouts.get(part);
    if (handedOut == null) {
      trace.broken("I7", device, "sends a result before its release is durable");
      return;
    }
    List<Roster.Given> approvals =
        votes.getOrDefault(part, List.of()).stream()
            .filter(signed::containsKey)
            .map(signed::get)
            .toList();
    long at = handedOut.at() - LOG_DELAY_SECONDS;
    for (long record = handedOut.record(); record <= membership.newest(); record++) {
      Roster roster = membership.roster(record);
      if (roster.counted(approvals, result.request(), device, at).size() >= roster.quorum(device)) {
        quorate.add(part);
        return;
      }
    }
    trace.broken(
        "I2",
        device,
        "releases a result on the approvals of %s, which are no quorum under record %d"
            .formatted(approvals.stream().map(Roster.Given::person).toList(), handedOut.record()));
  }

  private void checkSignature(String coordinator, String request, LogRecord entry) {
    List<Part> parts =
        entry.texts("devices").stream()
            .distinct()
            .map(device -> new Part(device, request, entry.number("attempt")))
            .filter(quorate::contains)
            .toList();
    require(parts.size() >= threshold, coordinator, "releases a signature without its quorums");
    require(!vetoed.contains(coordinator + " " + request), coordinator, "releases after a veto");
    require(
        parts.stream()
            .flatMap(part -> votes.getOrDefault(part, List.of()).stream())
            .noneMatch(withdrawn::contains),
        coordinator,
        "releases a signature on a withdrawn approval");
    trace.say(
        coordinator,
        "releases a signature" + (membership.roster().chained() ? " of a chained key" : ""));
  }

  private void require(boolean holds, String node, String otherwise) {
    if (!holds) {
      trace.broken("I2", node, otherwise);
    }
  }
}
