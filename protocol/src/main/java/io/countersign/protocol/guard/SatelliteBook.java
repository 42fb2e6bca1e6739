package io.countersign.protocol.guard;

import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A satellite's on/off switch for each device: a pure state machine over authenticated orders,
 * rebuilt from the satellite's log (I7). A device is on until a quorum of operators switches it
 * off. A satellite that has lost its log cannot know that, so it begins {@linkplain #undecided
 * undecided}.
 *
 * <pre>
 *   input                         receipt    effect
 *   query                         told       none
 *   order, still below quorum     pending    log satellite-order; it counts until it expires
 *   order that completes quorum   done       log satellite-switched, then switch the device
 *   repeated order                as before  none
 *   anything else                 order:...  none
 * </pre>
 */
public final class SatelliteBook {
  /** Log entry kind: an order that still lacks a quorum. */
  public static final String ORDERED = "satellite-order";

  /** Log entry kind: a device was switched on or off. */
  public static final String SWITCHED = "satellite-switched";

  private static final long SKEW_SECONDS = 60;
  private static final long FARTHEST_MILLIS = 86_400_000;

  private final String satellite;
  private final Ring ring;
  private final SatelliteOperators operators;

  /** A device's switch position, with the ids of the orders that set it. */
  record Standing(boolean on, long number, Set<Octets> orders) {
    static final Standing NEW = new Standing(true, 0, Set.of());
  }

  /** One operator's pending order for a device, with the serial of the card that signed it. */
  record Vote(
      String device,
      String operator,
      boolean on,
      long number,
      long expires,
      Octets id,
      String card) {}

  /** The switch positions and pending orders of all devices. Immutable. */
  public record State(Map<String, Standing> standings, Map<String, Vote> votes) {
    /** The initial state, in which every device is on. */
    public static final State NEW = new State(Map.of(), Map.of());

    /** Copies the maps without validating them. */
    public State {
      standings = Map.copyOf(standings);
      votes = Map.copyOf(votes);
    }

    Standing of(String device) {
      return standings.getOrDefault(device, Standing.NEW);
    }

    /** Returns true if this satellite permits the device to operate. */
    public boolean isOn(String device) {
      return of(device).on();
    }

    /**
     * Returns true if the device's position was lost, and no order has set it since. It then gets
     * no answer: "on" could arm a stolen device, and "off" could make an honest one erase its
     * shares.
     */
    public boolean isUndecided(String device) {
      return !isOn(device) && number(device) == 0;
    }

    /** Returns the number of the order currently applied to the device, or 0 if there is none. */
    public long number(String device) {
      return of(device).number();
    }
  }

  /**
   * The result of an order.
   *
   * @param record a log entry that must be durable before the state is used or the receipt is sent
   */
  public record Outcome(State state, SatelliteReceipt receipt, Optional<LogEntry> record) {}

  public SatelliteBook(String satellite, Ring ring, SatelliteOperators operators) {
    this.satellite = satellite;
    this.ring = ring;
    this.operators = operators;
  }

  /** Returns the log entry that leaves a device {@linkplain State#isUndecided undecided}. */
  public static LogEntry undecided(String device) {
    return LogEntry.of(
        SWITCHED, Map.of("device", device, "on", false, "number", 0L, "orders", List.of()));
  }

  /** Handles an authenticated order. */
  public Outcome take(State state, SignedSatelliteOrder signed, Instant now) {
    SatelliteOrder order = signed.order();
    if (order.asks()) {
      return unchanged(
          state, signed, expired(order, now) ? "order:expired" : SatelliteReceipt.TOLD, now);
    }
    Standing standing = state.of(order.device());
    Optional<Vote> before = Optional.ofNullable(state.votes().get(key(order)));
    String refused = refusal(order, now);
    if (!refused.isEmpty()) {
      return unchanged(state, signed, refused, now);
    }
    if (standing.orders().contains(signed.id())) {
      return unchanged(state, signed, SatelliteReceipt.DONE, now);
    }
    if (before.filter(vote -> vote.id().equals(signed.id())).isPresent()) {
      return unchanged(state, signed, SatelliteReceipt.PENDING, now);
    }
    if (order.number() <= standing.number()
        || before.filter(vote -> order.number() <= vote.number()).isPresent()) {
      return unchanged(state, signed, SatelliteReceipt.OLD, now);
    }
    return accepted(state, signed, now);
  }

  private String refusal(SatelliteOrder order, Instant now) {
    if (!operators.names().contains(order.by())) {
      return "order:operator";
    }
    Ring.Agent agent = ring.agent(order.by()).orElseThrow();
    if (ring.revokes(agent)) {
      return "order:revoked";
    }
    if (now.getEpochSecond() > agent.notAfter() && !(order.on() && tooFewValidOperators(now))) {
      return "order:card-expired";
    }
    if (expired(order, now)) {
      return "order:expired";
    }
    // Otherwise one order with a huge number would block all later ones.
    return order.number() > now.toEpochMilli() + FARTHEST_MILLIS ? "order:number" : "";
  }

  /**
   * Returns true if too few cards are valid for a quorum. Only then may expired cards switch a
   * device on; otherwise a ring that was off until its cards expired could never sign their
   * renewal.
   */
  private boolean tooFewValidOperators(Instant now) {
    long valid =
        operators.names().stream()
            .flatMap(name -> ring.agent(name).stream())
            .filter(agent -> !ring.revokes(agent) && now.getEpochSecond() <= agent.notAfter())
            .count();
    return valid < operators.needed();
  }

  private static boolean expired(SatelliteOrder order, Instant now) {
    long seconds = now.getEpochSecond();
    return seconds > order.expires() || seconds < order.issued() - SKEW_SECONDS;
  }

  private Outcome accepted(State state, SignedSatelliteOrder signed, Instant now) {
    SatelliteOrder order = signed.order();
    Vote vote =
        new Vote(
            order.device(),
            order.by(),
            order.on(),
            order.number(),
            order.expires(),
            signed.id(),
            signed.jws().keyId());
    State voted = with(state, vote);
    List<Vote> alike =
        voted.votes().values().stream()
            .filter(v -> v.device().equals(order.device()) && v.on() == order.on())
            .filter(v -> now.getEpochSecond() <= v.expires())
            .filter(this::counts)
            .toList();
    if (alike.size() < operators.needed()) {
      return new Outcome(
          voted,
          receipt(voted, signed, SatelliteReceipt.PENDING, now),
          Optional.of(
              LogEntry.of(
                  ORDERED,
                  Map.of(
                      "device", order.device(),
                      "operator", order.by(),
                      "on", order.on(),
                      "number", order.number(),
                      "expires", order.expires(),
                      "order", signed.jws().text()))));
    }
    Standing standing =
        new Standing(
            order.on(),
            alike.stream().mapToLong(Vote::number).max().orElseThrow(),
            Set.copyOf(alike.stream().map(Vote::id).toList()));
    State switched = with(voted, order.device(), standing);
    return new Outcome(
        switched,
        receipt(switched, signed, SatelliteReceipt.DONE, now),
        Optional.of(
            LogEntry.of(
                SWITCHED,
                Map.of(
                    "device", order.device(),
                    "on", order.on(),
                    "number", standing.number(),
                    "operators", alike.stream().map(Vote::operator).sorted().toList(),
                    "orders", alike.stream().map(v -> v.id().hex()).sorted().toList(),
                    "order", signed.jws().text()))));
  }

  private static State with(State state, Vote vote) {
    Map<String, Vote> votes = new HashMap<>(state.votes());
    votes.put(vote.device() + "/" + vote.operator(), vote);
    return new State(state.standings(), votes);
  }

  /**
   * Applies a switch and drops pending orders up to its number. Older orders are rejected from now
   * on.
   */
  private static State with(State state, String device, Standing standing) {
    Map<String, Standing> standings = new HashMap<>(state.standings());
    standings.put(device, standing);
    Map<String, Vote> votes = new HashMap<>(state.votes());
    votes
        .values()
        .removeIf(vote -> vote.device().equals(device) && vote.number() <= standing.number());
    return new State(standings, votes);
  }

  /** Returns true if the vote is from a current, unrevoked operator and their current card. */
  private boolean counts(Vote vote) {
    return operators.names().contains(vote.operator())
        && ring.agent(vote.operator())
            .filter(agent -> !ring.revokes(agent) && agent.serial().equals(vote.card()))
            .isPresent();
  }

  private static String key(SatelliteOrder order) {
    return order.device() + "/" + order.by();
  }

  private Outcome unchanged(State state, SignedSatelliteOrder signed, String result, Instant now) {
    return new Outcome(state, receipt(state, signed, result, now), Optional.empty());
  }

  private SatelliteReceipt receipt(
      State state, SignedSatelliteOrder signed, String result, Instant now) {
    String device = signed.order().device();
    boolean on = state.isOn(device);
    Set<String> waiting = new HashSet<>();
    state.votes().values().stream()
        .filter(v -> v.device().equals(device) && v.on() != on)
        .filter(v -> now.getEpochSecond() <= v.expires())
        .filter(this::counts)
        .forEach(v -> waiting.add(v.operator()));
    return new SatelliteReceipt(
        SatelliteReceipt.VERSION,
        satellite,
        device,
        signed.id().hex(),
        result,
        on,
        state.number(device),
        waiting.size(),
        operators.needed());
  }

  /**
   * Returns the state after replaying an entry of the satellite's log. Other kinds change nothing.
   *
   * @throws IllegalArgumentException if a field is missing
   */
  public static State replayed(State state, LogRecord record) {
    if (record.kind().equals(ORDERED)) {
      Octets id = Octets.of(record.text("order").getBytes(StandardCharsets.US_ASCII)).sha256();
      return with(
          state,
          new Vote(
              record.text("device"),
              record.text("operator"),
              record.flag("on"),
              record.number("number"),
              record.number("expires"),
              id,
              Jws.parse(record.text("order"), SatelliteOrder.TYPE, SignedSatelliteOrder.OCTETS)
                  .keyId()));
    }
    if (record.kind().equals(SWITCHED)) {
      Set<Octets> orders = new HashSet<>();
      record.texts("orders").forEach(hex -> orders.add(Octets.ofHex(hex)));
      return with(
          state,
          record.text("device"),
          new Standing(record.flag("on"), record.number("number"), Set.copyOf(orders)));
    }
    return state;
  }
}
