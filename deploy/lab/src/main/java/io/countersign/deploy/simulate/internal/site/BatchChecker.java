package io.countersign.deploy.simulate.internal.site;

import io.countersign.deploy.simulate.internal.runtime.Trace;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Checks each entry of a batch, whether it is signed alone or in a slice. It compares messages and
 * logs with the lists that people saw, and shares no validation code with the nodes. A {@link
 * QuorumWatch} judges the approvals of the batch that a vote names.
 *
 * <ul>
 *   <li>A device votes only for the documents that this batch lists in the request's slots (I2).
 *   <li>It logs every entry with its vote and its handout, and sends no other value (I7).
 *   <li>The coordinator hands out one request's signature for each slot (I6).
 * </ul>
 */
public final class BatchChecker {
  private static final Pattern ORDER = Pattern.compile("entries (\\d+) to (\\d+) of batch .*");
  private static final Octets PREFIX =
      Octets.of("countersign/slice\0".getBytes(StandardCharsets.US_ASCII));

  private final Trace trace;
  private final Map<String, Listing> batches = new HashMap<>();

  /** One key {@code device header} for each attempt that came with its slots' documents. */
  private final Set<String> covered = new HashSet<>();

  /** The slots that each device has logged a vote for, by {@code device header}. */
  private final Map<String, Slots> voted = new HashMap<>();

  /** The slots that the coordinator has logged for each request, by its id. */
  private final Map<String, Slots> admitted = new HashMap<>();

  /** Maps {@code batch slot} to the request whose signature was handed out. */
  private final Map<String, String> handedOut = new HashMap<>();

  /** An entry of a batch, with the id of the request that it is alone. */
  public record Entry(Octets id, String digest, Octets document) {}

  private record Listing(List<Entry> entries, int valueBytes) {}

  /** Consecutive slots of a batch. More than one make a slice. */
  private record Slots(String batch, Listing listing, int first, int end) {
    static Slots of(String batch, Listing listing, String signed, int slot) {
      Matcher order = ORDER.matcher(SignedRequest.again(signed).name());
      return order.matches()
          ? new Slots(
              batch,
              listing,
              Integer.parseInt(order.group(1)) - 1,
              Integer.parseInt(order.group(2)))
          : new Slots(batch, listing, slot, slot + 1);
    }

    boolean exist() {
      return first >= 0 && first < end && end <= listing.entries().size();
    }

    boolean areSlice() {
      return end - first > 1;
    }

    List<Entry> entries() {
      return exist() ? listing.entries().subList(first, end) : List.of();
    }

    Octets content() {
      List<Octets> parts = new ArrayList<>(areSlice() ? List.of(PREFIX) : List.of());
      entries().forEach(entry -> parts.add(entry.document()));
      return Octets.join(parts);
    }
  }

  BatchChecker(Trace trace) {
    this.trace = trace;
  }

  /**
   * Notes the list of a batch.
   *
   * @param valueBytes the length of a device's value for one entry of a slice
   */
  public void lists(Octets batch, List<Entry> entries, int valueBytes) {
    batches.put(batch.hex(), new Listing(List.copyOf(entries), valueBytes));
  }

  void arrives(String device, WireMessage message) {
    if (message instanceof DeviceProtocol.PrepareUse m) {
      String batch = idOf(m.use().parent());
      Listing listing = batches.get(batch);
      if (listing != null) {
        Slots slots = Slots.of(batch, listing, m.prepare().signedRequest(), m.use().slot());
        if (slots.exist() && Objects.equals(slots.content(), m.prepare().content())) {
          covered.add(device + " " + m.prepare().header().hex());
        }
      }
    }
  }

  void logged(String node, String line) {
    if (batches.isEmpty()) {
      return;
    }
    int at = line.indexOf("\"kind\":\"") + 8;
    switch (line.substring(at, line.indexOf('"', at))) {
      case "vote" -> votes(node, LogRecord.ofLine(line));
      case "release" -> usesShare(node, LogRecord.ofLine(line));
      case "mandate-used" -> admits(node, LogRecord.ofLine(line));
      case "signature-released" -> handsOut(node, LogRecord.ofLine(line).request().orElseThrow());
      default -> {}
    }
  }

  private void votes(String device, LogRecord vote) {
    String batch = vote.has("mandate") ? idOf(vote.text("mandate")) : "";
    Listing listing = batches.get(batch);
    if (listing == null) {
      return;
    }
    String attempt = device + " " + vote.text("header");
    Slots slots = Slots.of(batch, listing, vote.text("signed"), (int) vote.number("slot"));
    voted.put(attempt, slots);
    if (!covered.contains(attempt)) {
      trace.broken("I2", device, "votes for an entry that the approved batch does not list");
    }
    requireLines(device, vote, slots);
  }

  private void usesShare(String device, LogRecord handout) {
    Slots slots = voted.get(device + " " + handout.text("header"));
    if (slots != null
        && slots.areSlice()
        && !entries(handout)
            .equals(slots.entries().stream().map(entry -> entry.id().hex()).toList())) {
      trace.broken("I7", device, "uses its share for other entries than it logs");
    }
  }

  private void admits(String coordinator, LogRecord use) {
    Listing listing = batches.get(use.text("mandate"));
    if (listing != null) {
      int first = (int) use.number("slot");
      int end = first + Math.max(1, entries(use).size());
      Slots slots = new Slots(use.text("mandate"), listing, first, end);
      admitted.put(use.request().orElseThrow(), slots);
      requireLines(coordinator, use, slots);
    }
  }

  private void handsOut(String coordinator, String request) {
    Slots slots = admitted.get(request);
    if (slots != null) {
      IntStream.range(slots.first(), slots.end())
          .filter(slot ->
              !handedOut.computeIfAbsent(slots.batch() + " " + slot, _ -> request).equals(request))
          .forEach(slot ->
              trace.broken("I6", coordinator, "releases a second signature for slot " + slot));
    }
  }

  /** A line of a slice begins with the entry's id, purpose and digest. */
  private void requireLines(String node, LogRecord record, Slots slots) {
    List<String> logged =
        entries(record).stream()
            .map(line -> line.split(" ", -1))
            .map(words -> words[0] + " " + words[2])
            .toList();
    if (slots.areSlice()
        && !logged.equals(
            slots.entries().stream().map(one -> one.id().hex() + " " + one.digest()).toList())) {
      trace.broken("I7", node, "logs other entries than those of its slice");
    }
  }

  void left(String device, WireMessage message) {
    if (message instanceof DeviceProtocol.PartiallySigned m) {
      Slots slots = voted.get(device + " " + m.header().hex());
      if (slots != null
          && slots.areSlice()
          && m.y().length() != slots.entries().size() * slots.listing().valueBytes()) {
        trace.broken("I7", device, "sends another number of values than it has logged entries");
      }
    }
  }

  private static List<String> entries(LogRecord record) {
    return record.has("entries") ? record.texts("entries") : List.of();
  }

  private static String idOf(String request) {
    return Jws.parse(request, SigningRequest.TYPE, Jws.MAX_CHARS).payloadSha256().hex();
  }
}
