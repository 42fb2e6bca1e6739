package io.countersign.deploy.chaos;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The people of the drill's ring. At t - 1 devices, machines form a quorum alone. Every other
 * device has one machine and two of these people, so nothing is signed without them. Thread-safe.
 */
final class Approvers implements Closeable {
  private static final int AT_ONCE = 4;

  private final List<String> devices;
  private final Path folder;
  private final ChaosRing ring;
  private final HistoryWriter history;
  private final BooleanSupplier over;
  private final Clock clock;

  /** Every card so far, including those that were revoked or replaced. */
  private final List<Approver> cards = new CopyOnWriteArrayList<>();

  /** The people who were told to refuse or withdraw, by request. */
  private final Map<Octets, Set<String>> dissenters = new ConcurrentHashMap<>();

  private final ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
  private final List<Future<?>> acts = new ArrayList<>();

  /**
   * Starts without any person.
   *
   * @param folder the directory for their cards
   * @param over stops retries when true
   */
  Approvers(
      RingPlan plan,
      Path folder,
      ChaosRing ring,
      HistoryWriter history,
      BooleanSupplier over,
      Clock clock) {
    this.devices = deciding(plan);
    this.folder = folder;
    this.ring = ring;
    this.history = history;
    this.over = over;
    this.clock = clock;
  }

  /** Returns the devices that need a person's approval. */
  static List<String> deciding(RingPlan plan) {
    return plan.devices().subList(plan.threshold().t() - 1, plan.threshold().n());
  }

  /** Creates a person, who decides once a record lists them. */
  Approver newcomer(String device) throws IOException {
    return create(device + "-p" + (cards.size() + 1), device);
  }

  /** Creates another card for a person, which they use once a record lists it. */
  Approver withNewCard(Approver person) throws IOException {
    return create(person.name(), person.device());
  }

  private Approver create(String name, String device) throws IOException {
    Path own = PrivateFiles.temporary(PrivateFiles.folder(folder), name + "-");
    Approver person = new Approver(name, device, own, ring, clock);
    cards.add(person);
    return person;
  }

  /** Returns the people of the latest known record, each with their present card. */
  List<Approver> enrolled() {
    return cards.stream().filter(Approver::isEnrolled).toList();
  }

  private List<Approver> enrolled(String device) {
    return enrolled().stream().filter(person -> person.device().equals(device)).toList();
  }

  /** Has the people decide on an accepted request in the background, following its scenario. */
  void decide(Client.Open open, Random random) {
    String special = devices.get(random.nextInt(devices.size()));
    Set<String> against = new HashSet<>();
    for (String device : devices) {
      List<Approver> people = new ArrayList<>(enrolled(device));
      Collections.rotate(people, random.nextInt(2));
      ApprovalScenario scenario = open.scenario();
      if (scenario == ApprovalScenario.REFUSED
          || scenario == ApprovalScenario.REFUSED_ONCE && device.equals(special)) {
        for (Approver person : people) {
          against.add(person.name());
          act(person, open, List.of(Dissent.REFUSE));
        }
        continue;
      }
      if (scenario == ApprovalScenario.WITHDRAWN && device.equals(special) && people.size() > 1) {
        Approver first = people.remove(0);
        against.add(first.name());
        act(first, open, List.of(Approver.APPROVE, Dissent.WITHDRAW));
      }
      people.stream().limit(1).forEach(person -> act(person, open, List.of(Approver.APPROVE)));
    }
    dissenters.put(open.request().id(), against);
  }

  /**
   * Has all who did not object approve a request that is still open, because a record may have
   * voided an approval, or brought back a device.
   */
  void approveAgain(Client.Open open) {
    Set<String> against = dissenters.get(open.request().id());
    if (against != null && open.scenario() != ApprovalScenario.REFUSED) {
      enrolled().stream()
          .filter(person -> !against.contains(person.name()))
          .forEach(person -> act(person, open, List.of(Approver.APPROVE)));
    }
  }

  private synchronized void act(Approver person, Client.Open open, List<String> acts) {
    reap();
    this.acts.add(
        threads.submit(() -> {
          for (String act : acts) {
            person.decide(open, act, history, over);
          }
          return true;
        }));
  }

  /** Returns true if no approver is still submitting a decision. */
  synchronized boolean isDone() {
    reap();
    return acts.isEmpty();
  }

  private void reap() {
    acts.removeIf(act -> {
      boolean isDone = act.isDone();
      if (isDone) {
        requireDone(act);
      }
      return isDone;
    });
  }

  private static void requireDone(Future<?> act) {
    try {
      act.get();
    } catch (InterruptedException | ExecutionException e) {
      throw new IllegalStateException("an approver failed: " + e.getCause(), e);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    try {
      var _ = threads.awaitTermination(10, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    cards.forEach(Approver::close);
  }
}
