package io.countersign.coordinator.internal.pause;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.pause.PauseHandover;
import io.countersign.protocol.internal.pause.PauseMessage;
import io.countersign.protocol.internal.pause.PauseReceipt;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.pause.Resumers;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Sends the coordinator's pauses (signed orders to stop signing) and their ends to every signing
 * device, and collects the devices' signed receipts. It also recovers pauses that devices have and
 * the {@link PauseBook} lacks. The devices' status reports drive it, so it also reaches a device
 * that joins or is restored later. Thread-safe.
 */
public final class PauseRelay {
  private static final Duration ASK_EVERY = Duration.ofSeconds(5);
  private static final Duration RESEND = Duration.ofSeconds(1);

  /** The wait after a message was left out because a device would reject it. */
  private static final Duration RECONSIDER = Duration.ofSeconds(30);

  private static final int PER_ROUND = 4;

  /** The most forged pauses shown for one device. */
  private static final int FORGED_SHOWN = Resume.MAX_PAUSES;

  private final Ring ring;
  private final Clock clock;
  private final BiConsumer<String, DeviceProtocol> send;
  private final Map<String, Peer> peers = new TreeMap<>();
  private final OpenRequestList open = new OpenRequestList();
  private volatile PauseBook book = PauseBook.UNREAD;
  private Consumer<SignedPause> adopt = pause -> {};

  /** One device's listed pauses, receipts and times for resending, by the id of the pause. */
  private static final class Peer {
    final Map<String, SignedPause> listed = new LinkedHashMap<>();
    final Map<String, String> held = new HashMap<>();
    final Map<String, String> ended = new HashMap<>();
    final Map<String, Duration> due = new HashMap<>();

    /** The listed pauses that people see: all authentic ones, and some forged ones. */
    List<SignedPause> shown = List.of();

    /** The pauses that a full list left out, whose receipts are asked for again. */
    final Set<String> unlisted = new HashSet<>();

    Duration nextQuestion = Duration.ZERO;
    long sequence = -1;
    boolean asked;

    boolean has(String id) {
      return held.containsKey(id) || listed.containsKey(id);
    }
  }

  public PauseRelay(Ring ring, Clock clock, BiConsumer<String, DeviceProtocol> send) {
    this.ring = ring;
    this.clock = clock;
    this.send = send;
  }

  public PauseBook book() {
    return book;
  }

  public OpenRequestList open() {
    return open;
  }

  Ring ring() {
    return ring.snapshot();
  }

  Instant now() {
    return clock.instant();
  }

  /**
   * Replaces the book with the one just stored, and sends its changes to the devices at once.
   *
   * @param store receives the pauses that devices have and the journal lacks
   */
  synchronized void publish(PauseBook stored, Consumer<SignedPause> store) {
    book = stored.withoutForged(ring());
    adopt = store;
    devices()
        .forEach((name, peer) -> {
          peer.due.clear();
          forward(name, peer, PER_ROUND);
        });
  }

  /** Reads a node's message, and returns true if it concerned only pauses. */
  public boolean take(String from, WireMessage message) {
    Optional<PauseMessage> reply = DeviceProtocol.enclosed(message, PauseMessage.class);
    if (book.isRead() && Feature.PAUSES.in(ring.formatVersion())) {
      if (message instanceof DeviceProtocol.DeviceState state) {
        onStatus(from, state.ring());
      }
      reply.ifPresent(one -> onReply(from, one));
    }
    return reply.isPresent();
  }

  private synchronized void onStatus(String from, long sequence) {
    Peer peer = devices().get(from);
    if (peer == null) {
      return;
    }
    Duration now = NodeClock.monotonic(clock);
    if (sequence >= ring.sequence()
        && (sequence != peer.sequence || now.compareTo(peer.nextQuestion) >= 0)) {
      peer.sequence = sequence;
      peer.asked = true;
      peer.nextQuestion = now.plus(ASK_EVERY);
      send.accept(from, DeviceProtocol.enclose(new PauseMessage.AskPauses()));
    }
    forward(from, peer, PER_ROUND);
  }

  private synchronized void onReply(String from, PauseMessage reply) {
    Peer peer = devices().get(from);
    try {
      if (peer != null && reply instanceof PauseMessage.Receipt receipt) {
        onReceipt(from, peer, receipt.receipt());
      } else if (peer != null && peer.asked && reply instanceof PauseMessage.Pauses list) {
        peer.asked = false;
        onList(peer, list);
        showNewHoldersReceipts(from, peer);
        forward(from, peer, PER_ROUND);
      }
    } catch (EvidenceException e) {
      LoggerFactory.getLogger(PauseRelay.class)
          .warn("ignoring a reply of {} about pauses: {}", from, e.check());
    }
  }

  private void onReceipt(String from, Peer peer, String text) {
    PauseReceipt receipt = PauseReceipt.verified(text, ring);
    String id = receipt.pause();
    if (!receipt.device().equals(from)
        || book.entries().stream().noneMatch(one -> one.id().equals(id))) {
      return;
    }
    peer.unlisted.remove(id);
    if (receipt.ended()) {
      peer.listed.remove(id);
      peer.held.remove(id);
      if (peer.ended.put(id, text) == null) {
        forward(from, peer, 1); // Many ends then follow each other without waiting for a round.
      }
    } else if (peer.held.put(id, text) == null) {
      // Another device may have waited for this voucher.
      Duration soon = NodeClock.monotonic(clock).plus(RESEND);
      peers.values().forEach(other -> other.due.replace(id, soon));
    }
  }

  /**
   * Drops the receipts that a restore has outdated, and adopts pauses that the journal has lost.
   */
  private void onList(Peer peer, PauseMessage.Pauses list) {
    List<SignedPause> pauses = list.inForce().stream().map(SignedPause::read).toList();
    pauses.stream().map(SignedPause::id).filter(id -> !peer.has(id)).forEach(peer.due::remove);
    peer.listed.clear();
    pauses.forEach(pause -> peer.listed.put(pause.id(), pause));
    if (pauses.size() < PauseMessage.Pauses.MAX_LISTED) {
      peer.held.keySet().retainAll(peer.listed.keySet());
    }
    peer.unlisted.addAll(peer.held.keySet());
    peer.unlisted.removeAll(peer.listed.keySet());
    peer.ended.keySet().removeAll(peer.listed.keySet());
    if (list.ended() < peer.ended.size()) {
      peer.ended.clear();
    }
    List<SignedPause> authentic = new ArrayList<>();
    List<SignedPause> forged = new ArrayList<>();
    pauses.forEach(pause -> (pause.isAuthentic(ring) ? authentic : forged).add(pause));
    forged.sort(Comparator.comparing(pause -> !pause.hasTarget(ring)));
    peer.shown = Stream.concat(authentic.stream(), forged.stream().limit(FORGED_SHOWN)).toList();
    authentic.stream()
        .filter(pause -> book.entry(pause).status() == PauseBook.Status.REPORTED)
        .filter(pause ->
            verifies(pause) || holders(pause.id()).size() >= ring.swa().record().threshold())
        .forEach(adopt);
  }

  /**
   * Sends a device a few of the pauses and ends that it has not confirmed: first the newest unsent
   * ones, then those that have been due longest.
   */
  private void forward(String device, Peer peer, int most) {
    Duration now = NodeClock.monotonic(clock);
    List<PauseBook.Entry> entries = new ArrayList<>(book.entries());
    Collections.reverse(entries);
    entries.removeIf(one ->
        one.status() == PauseBook.Status.REPORTED
            || peer.ended.containsKey(one.id())
            || (!one.isResumed()
                && peer.held.containsKey(one.id())
                && !peer.unlisted.contains(one.id()))
            || peer.due.getOrDefault(one.id(), now).compareTo(now) > 0);
    entries.sort(
        Comparator.comparing((PauseBook.Entry one) -> peer.due.containsKey(one.id()))
            .thenComparing(one -> peer.due.getOrDefault(one.id(), now)));
    for (PauseBook.Entry entry : entries.subList(0, Math.min(most, entries.size()))) {
      Optional<PauseMessage> message =
          entry.isResumed()
              ? end(entry).or(() -> askReceipt(entry, peer))
              : hold(entry.signed(), peer);
      peer.due.put(entry.id(), now.plus(message.isPresent() ? RESEND : RECONSIDER));
      message.ifPresent(one -> send.accept(device, DeviceProtocol.enclose(one)));
    }
  }

  /**
   * Sends a dealer the new holders' receipts that {@link PauseHandover} needs: one for each pause
   * that still verifies, and one for each target of the others.
   */
  private void showNewHoldersReceipts(String dealer, Peer peer) {
    if (peer.shown.isEmpty()) {
      return;
    }
    Set<List<String>> done = new HashSet<>();
    for (ReshareOrder order : ReshareOrder.pending(ring, now())) {
      for (SignedPause pause : peer.shown) {
        String subject = verifies(pause) ? pause.id() : pause.pause().target();
        for (KeyRecord.Device holder : PauseHandover.newHolders(order, pause.pause())) {
          String receipt = receipts(pause.id(), /* ended= */ false).get(holder.name());
          if (receipt != null && done.add(List.of(holder.name(), subject))) {
            send.accept(
                dealer, DeviceProtocol.enclose(new PauseMessage.Hold(pause.text(), receipt)));
          }
        }
      }
    }
  }

  private Optional<PauseMessage> hold(SignedPause pause, Peer peer) {
    Optional<String> voucher =
        peer.has(pause.id()) || verifies(pause)
            ? Optional.of("")
            : receipts(pause.id(), /* ended= */ false).values().stream().findFirst();
    return voucher.map(text -> new PauseMessage.Hold(pause.text(), text));
  }

  /** Asks a device to confirm a pause that it lists, so that people see where it still holds. */
  private static Optional<PauseMessage> askReceipt(PauseBook.Entry entry, Peer peer) {
    return peer.listed.containsKey(entry.id()) && !peer.held.containsKey(entry.id())
        ? Optional.of(new PauseMessage.Hold(entry.signed().text(), ""))
        : Optional.empty();
  }

  private Optional<PauseMessage> end(PauseBook.Entry entry) {
    Resumers resumers = Resumers.of(ring(), entry.pause(), now());
    Map<String, String> counting = resumers.counting(entry.id(), entry.resumes());
    return resumers.suffice(counting.keySet())
        ? Optional.of(new PauseMessage.End(entry.signed().text(), List.copyOf(counting.values())))
        : Optional.empty();
  }

  private boolean verifies(SignedPause pause) {
    return pause.verifies(ring(), now());
  }

  /** Returns the unrevoked devices by name. */
  private Map<String, Peer> devices() {
    Map<String, Peer> inForce = new TreeMap<>();
    for (Ring.Party device : ring.inForce(Role.DEVICE)) {
      inForce.put(device.name(), peers.computeIfAbsent(device.serial(), serial -> new Peer()));
    }
    return inForce;
  }

  /** Returns the book's entries, and the further pauses that devices list. */
  synchronized Map<String, PauseBook.Entry> entries() {
    Map<String, PauseBook.Entry> all = new LinkedHashMap<>();
    book.entries().forEach(entry -> all.put(entry.id(), entry));
    for (Peer peer : devices().values()) {
      peer.shown.forEach(pause -> all.putIfAbsent(pause.id(), PauseBook.Entry.reported(pause)));
    }
    return all;
  }

  /** Returns the devices that last said that a pause is in force. */
  synchronized List<String> holders(String id) {
    return devices().entrySet().stream()
        .filter(one -> one.getValue().has(id))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns the receipts for a pause or for its end, by device. */
  synchronized Map<String, String> receipts(String id, boolean ended) {
    Map<String, String> receipts = new TreeMap<>();
    devices()
        .forEach((name, peer) ->
            Optional.ofNullable((ended ? peer.ended : peer.held).get(id))
                .ifPresent(text -> receipts.put(name, text)));
    return receipts;
  }
}
