package io.countersign.deploy.chaos;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The drill's stand-ins for human approvers. At t - 1 devices, auto-approving cards form a quorum
 * alone. Every other device also needs one of these approvers, so nothing is signed without them.
 * Their cards are held here instead of on an agents' node.
 */
final class Approvers implements Closeable {
  private static final int AT_ONCE = 4;

  private final List<List<Approver>> devices = new ArrayList<>();
  private final ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
  private final List<Future<?>> acts = new ArrayList<>();

  private Approvers() {}

  /** Returns the names of the human approvers, grouped by device. */
  static List<List<String>> deciding(RingPlan plan) {
    List<String> devices = plan.devices();
    return devices.subList(plan.threshold().t() - 1, devices.size()).stream()
        .map(device -> plan.agents(device).subList(1, RingPlan.AGENTS))
        .toList();
  }

  /**
   * Moves the approvers' cards out of their agents' nodes. Call before the ring starts.
   *
   * @param folder the directory that receives the cards
   */
  static void take(RingPlan plan, RingFolder ring, Path folder) throws IOException {
    PrivateFiles.folder(folder);
    for (String node : ring.nodeNames()) {
      RingFolder.NodeFolder place = ring.node(node);
      String conf = Files.readString(place.config());
      for (List<String> people : deciding(plan)) {
        for (String name : people) {
          String hosted = "\\{ agent = \"" + name + "\",[^}]*\\}";
          String changed = conf.replaceFirst(hosted, "{ agent = \"" + name + "\", policy = ask }");
          if (!changed.equals(conf)) {
            conf = changed;
            for (String file : List.of(name + ".p12", name + ".pin")) {
              Files.move(place.keys().resolve(file), folder.resolve(file));
            }
          }
        }
      }
      PrivateFiles.replace(place.config(), conf);
    }
  }

  static Approvers open(
      RingPlan plan,
      Path folder,
      ChaosRing ring,
      HistoryWriter history,
      BooleanSupplier over,
      Clock clock) {
    Approvers approvers = new Approvers();
    for (List<String> people : deciding(plan)) {
      approvers.devices.add(
          people.stream()
              .map(name -> new Approver(name, folder, ring, history, over, clock))
              .toList());
    }
    return approvers;
  }

  /** Has the approvers decide on an accepted request in the background, following the scenario. */
  void decide(ApprovalScenario scenario, SignedRequest request, Octets content, Random random) {
    int special = random.nextInt(devices.size());
    for (int i = 0; i < devices.size(); i++) {
      boolean here = i == special;
      Approver first = devices.get(i).get(random.nextInt(2));
      Approver second = devices.get(i).get(devices.get(i).indexOf(first) == 0 ? 1 : 0);
      if (scenario == ApprovalScenario.REFUSED
          || scenario == ApprovalScenario.REFUSED_ONCE && here) {
        act(first, request, content, List.of(Dissent.REFUSE));
        act(second, request, content, List.of(Dissent.REFUSE));
      } else if (scenario == ApprovalScenario.WITHDRAWN && here) {
        act(first, request, content, List.of(Approver.APPROVE, Dissent.WITHDRAW));
        act(second, request, content, List.of(Approver.APPROVE));
      } else {
        act(first, request, content, List.of(Approver.APPROVE));
      }
    }
  }

  private synchronized void act(
      Approver person, SignedRequest request, Octets content, List<String> acts) {
    reap();
    this.acts.add(
        threads.submit(
            () -> {
              for (String act : acts) {
                person.decide(request, content, act);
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
    acts.removeIf(
        act -> {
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
      boolean unused = threads.awaitTermination(10, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    devices.forEach(people -> people.forEach(Approver::close));
  }
}
