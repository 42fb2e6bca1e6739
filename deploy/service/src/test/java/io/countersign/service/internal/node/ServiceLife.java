package io.countersign.service.internal.node;

import static io.countersign.service.internal.node.SimulatedService.LABELS;
import static io.countersign.service.internal.node.SimulatedService.MAC;
import static io.countersign.service.internal.node.SimulatedService.SCHEDULED;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Step;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.assessment.ServiceAssessment;
import io.countersign.service.internal.assessment.StoreFacts;
import io.countersign.service.internal.keys.KeyInfo;
import io.countersign.service.internal.ops.Result;
import io.countersign.service.internal.policy.Consistency;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.storage.FailingStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * One seeded life of a crypto service. It knows the truth about every output, compares the
 * assessment with it after each step, and heals only by the cures.
 */
final class ServiceLife {
  private static final int STEPS = 40;
  private static final int HEALING_ROUNDS = 12;

  /** An output that an application keeps. */
  private static final class Item {
    final String label;
    final byte[] plain;
    byte[] output = {};
    String uid = "";

    /** True once a step has named its loss and was confirmed, or its only key was destroyed. */
    boolean givenUp;

    Item(String label, byte[] plain) {
      this.label = label;
      this.plain = plain;
    }
  }

  private interface Act {
    void run() throws Exception;
  }

  final List<String> story = new ArrayList<>();
  final Set<String> causes = new TreeSet<>();

  private final SimulatedService service;
  private final Random random;
  private final boolean readsEarly;
  private final List<Item> items = new ArrayList<>();

  /** The version of the root key that gives each key; 0 for an imported one. */
  private final Map<String, Integer> rootOf = new HashMap<>();

  /** The keys in the store, when it was last unsealed. */
  private Set<String> stored = Set.of();

  /** The keys of the stores that wait to be merged. */
  private final Set<String> waiting = new HashSet<>();

  ServiceLife(SimulatedService service, long seed) {
    this.service = service;
    random = new Random(new SplittableRandom(seed).nextLong());
    // Reading hides the loss of unread data, so most lives read nothing until their end.
    readsEarly = seed % 4 == 3;
  }

  void live() throws Exception {
    heal();
    for (int step = 0; step < STEPS; step++) {
      service.store.writesLeft = random.nextInt(5) == 0 ? random.nextInt(8) : -1;
      FailingStorage armed = service.store;
      try {
        step();
        compare();
      } catch (FailingStorage.Crash crash) {
        story.add("crash");
        service.restart();
      }
      armed.writesLeft = -1;
      compare();
    }
    end();
  }

  private void step() throws Exception {
    String label = LABELS.get(random.nextInt(LABELS.size()));
    int choice = random.nextInt(24);
    if (choice >= 14) {
      disturb(choice);
    } else if (!service.isUnsealed()) {
      act("unseal", service::unseal);
    } else if (choice < 7) {
      act("protect with " + label, () -> protect(label));
    } else if (choice < 9) {
      act("rotate " + label, () -> service.keys().rotate(service.label(label), "officer"));
    } else if (choice == 9) {
      act("import", () -> service.importKey(bytes(32)));
    } else if (choice == 10) {
      service.now = service.now.plus(Duration.ofDays(31));
      act(
          "schedule",
          () -> service.keys().rotateIfDue(service.label(SCHEDULED), Duration.ofDays(30)));
    } else if (choice == 11 && random.nextInt(3) == 0) {
      act("retire a version of " + label, () -> retire(label));
    } else if (choice == 12 && readsEarly && !items.isEmpty()) {
      act("read", () -> opens(items.get(random.nextInt(items.size()))));
    } else {
      act("heal", this::heal);
    }
  }

  private void disturb(int choice) throws Exception {
    List<SimulatedService.Backup> restorable =
        service.backups.stream()
            .filter(one -> one.identity() == service.identity)
            .filter(one -> one.store().isEmpty() == service.store.shared())
            .toList();
    if (choice < 16) {
      act("back up", () -> service.backUp(stored));
    } else if (choice == 16) {
      act(
          "lose the node, and replace it",
          () -> {
            lose();
            service.replace();
          });
    } else if (choice < 19 && !restorable.isEmpty()) {
      restore(
          restorable.get(random.nextInt(restorable.size())),
          choice == 17 && !service.store.shared());
    } else if (choice == 19 && service.store.shared()) {
      act(
          "the database is away",
          () -> {
            service.store.away = true;
            compare();
            heal();
          });
    } else if (choice == 19 && random.nextInt(3) == 0) {
      act("move to a database", service::moveToDatabase);
    } else if (service.minRoot < service.rootVersion) {
      finish();
    } else if (choice >= 22) {
      act(
          "rotate the root",
          () -> {
            service.rootVersion++;
            service.seal();
          });
    }
  }

  private void act(String name, Act act) throws Exception {
    story.add(name);
    act.run();
  }

  private byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  private void protect(String label) {
    Item item = new Item(label, bytes(16));
    try {
      keep(item, service.call(label.equals(MAC) ? "mac" : "encrypt", label, item.plain));
      items.add(item);
    } catch (ServiceException e) {
      assertThat(e.code()).isEqualTo("key-retired");
      assertThat(findings()).map(Finding::cause).contains("label-retired");
    }
  }

  private void keep(Item item, Result result) {
    item.output = ((Result.Data) result).bytes();
    KeyInfo key = service.keys().current(service.label(item.label), "").info();
    item.uid = key.uid();
    rootOf.putIfAbsent(key.uid(), key.imported() ? 0 : service.rootVersion);
  }

  private void retire(String label) {
    service.minVersions.put(label, service.minVersion(label) + 1);
    Policy next = service.nextPolicy();
    assertThat(Consistency.retirements(service.policy, next))
        .singleElement()
        .asString()
        .contains(label);
    service.policy = next;
  }

  private boolean isRetired(Item item) {
    return KeyInfo.numberOf(item.uid) < service.minVersion(item.label);
  }

  private int root(Item item) {
    return Objects.requireNonNull(rootOf.get(item.uid));
  }

  private boolean isInBackup(Item item) {
    return service.backups.stream().anyMatch(one -> one.uids().contains(item.uid));
  }

  /** Returns true if the ring gives an item's key, if need be through the policy. */
  private boolean isDerivable(Item item) {
    return root(item) >= (item.label.equals(MAC) ? service.minRoot : 1);
  }

  /** Destroys the directory. {@link #compare} has seen to it that unsaved keys were reported. */
  private void lose() {
    Set<String> destroyed = new HashSet<>(waiting);
    waiting.clear();
    if (!service.store.shared()) {
      destroyed.addAll(stored);
      stored = Set.of();
    }
    for (Item item : items) {
      item.givenUp |=
          destroyed.contains(item.uid)
              && !stored.contains(item.uid)
              && !isDerivable(item)
              && !isInBackup(item);
    }
  }

  private void restore(SimulatedService.Backup backup, boolean overOld) throws IOException {
    story.add("restore " + backup.id() + (overOld ? " over the directory" : " after a loss"));
    if (overOld) {
      waiting.addAll(stored);
    } else {
      lose();
    }
    stored = service.store.shared() ? stored : backup.uids();
    service.restore(backup, overOld);
  }

  private void finish() throws Exception {
    if (random.nextBoolean()) {
      act("heal", this::heal);
    }
    List<Finding> risks = ServiceAssessment.beforeRetiringRoots(service.facts());
    if (!risks.isEmpty() && random.nextBoolean()) {
      return;
    }
    story.add("finish, accepting " + risks.stream().map(Finding::cause).toList());
    service.minRoot = service.rootVersion;
    for (Item item : items) {
      if (!isDerivable(item)
          && !stored.contains(item.uid)
          && !waiting.contains(item.uid)
          && !isInBackup(item)
          && !item.givenUp) {
        assertThat(risks).as("what finishing says of the loss of " + item.uid).isNotEmpty();
        item.givenUp = true;
      }
    }
  }

  private List<Finding> findings() {
    List<Finding> found = ServiceAssessment.of(service.facts()).findings();
    found.forEach(one -> causes.add(one.cause()));
    return found;
  }

  private void compare() throws IOException {
    List<String> said = findings().stream().map(Finding::cause).toList();
    if (service.store.away || !service.isUnsealed()) {
      assertThat(said).containsExactly(service.store.away ? "store-away" : "service-sealed");
      return;
    }
    assertThat(said).doesNotContain("store-away", "service-sealed");
    Set<String> uids = new HashSet<>(service.keys().seenEarlierKeys());
    service.keys().search(key -> LABELS.contains(key.label())).forEach(key -> uids.add(key.uid()));
    assertThat(uids).containsAll(stored).containsAll(waiting);
    stored = uids;
    waiting.clear();
    assertThat(said)
        .filteredOn(Set.of("store-incomplete", "keys-missing", "keys-lost")::contains)
        .hasSizeLessThan(2);
    for (Item item : items) {
      if (isRetired(item) || item.givenUp || root(item) == service.rootVersion) {
        continue;
      }
      if (!stored.contains(item.uid) && isInBackup(item)) {
        assertThat(said)
            .as("a backup has " + item.uid)
            .containsAnyOf("store-incomplete", "keys-missing");
      } else if (stored.contains(item.uid) && !isInBackup(item)) {
        assertThat(said)
            .as("no backup has " + item.uid)
            .containsAnyOf("keys-unsaved", "database-backup", "store-incomplete", "keys-missing");
      }
    }
  }

  /** Carries out the first cure until nothing is left that a step could change. */
  private void heal() throws IOException {
    for (int round = 0; round < HEALING_ROUNDS; round++) {
      compare();
      Optional<Finding> first =
          findings().stream().filter(one -> !one.cause().equals("database-backup")).findFirst();
      if (first.isEmpty()) {
        return;
      }
      story.add("  cure " + first.get().cause());
      Step last = Step.byHand("");
      for (Step step : first.get().cure()) {
        if (step.command().isEmpty()) {
          byHand(step.action(), last);
        } else {
          run(step.command());
        }
        last = step;
        compare();
      }
    }
    throw new AssertionError("the cures do not end: " + findings());
  }

  private void run(List<String> words) throws IOException {
    switch (words.get(0) + " " + words.get(1)) {
      case "service unseal" -> service.unseal();
      case "service seal" -> service.seal();
      case "service key" -> service.keys().rotate(service.label(words.get(3)), "officer");
      case "service policy" -> service.policy = service.nextPolicy();
      case "backup " + SimulatedService.NODE -> service.backUp(stored);
      case "backup restore" -> {
        Path place = Path.of(words.get(4));
        SimulatedService.Backup backup =
            service.backups.stream()
                .filter(one -> place.endsWith(one.id()))
                .findFirst()
                .orElseThrow();
        // The refusal of a backup without a store advises an empty directory.
        Files.createDirectories(place);
        if (backup.store().isPresent()) {
          service.place(backup.store().get(), place);
        }
      }
      default -> throw new AssertionError("no such command: " + words);
    }
  }

  private void byHand(String action, Step last) throws IOException {
    if (action.startsWith("start the database")) {
      service.store.away = false;
    } else if (action.startsWith("copy the former service's store to ")) {
      Files.createDirectories(Path.of(action.split(" to ", 2)[1]));
    } else if (action.startsWith("repeat that")) {
      for (int n = Integer.parseInt(action.replaceAll("\\D", "")); n > 1; n--) {
        run(last.command());
      }
    } else if (action.startsWith("set 'retired-roots = all' for ")) {
      service.lenient.addAll(List.of(action.split(" for ", 2)[1].split(", ")));
    } else if (action.startsWith("rewrap that data")) {
      for (Item item : items) {
        if (service.lenient.contains(item.label) && opens(item)) {
          keep(item, service.call("rewrap", item.label, item.output));
        }
      }
      service.lenient.clear();
      service.policy = service.nextPolicy();
    } else if (action.endsWith("delete that file")) {
      Path list = service.folder.resolve(StoreFacts.MISSING_LIST);
      List<String> lost = Files.readAllLines(list);
      assertThat(items)
          .as("outputs that are called lost")
          .filteredOn(item -> lost.contains(item.uid))
          .allMatch(item -> item.givenUp);
      Files.delete(list);
    } else {
      throw new AssertionError("no such action: " + action);
    }
  }

  private boolean opens(Item item) {
    try {
      Result result =
          service.call(item.label.equals(MAC) ? "verify-mac" : "decrypt", item.label, item.output);
      assertThat(
              result instanceof Result.Verdict verdict
                  ? verdict.payload()
                  : ((Result.Data) result).bytes())
          .isEqualTo(item.plain);
      return true;
    } catch (ServiceException e) {
      assertThat(e.code()).as(item.uid).isIn("key-missing", "key-retired");
      if (!isRetired(item)) {
        assertThat(findings())
            .as("after " + item.uid + " did not open")
            .anyMatch(one -> one.state().isFault());
      }
      return false;
    }
  }

  private void end() throws IOException {
    story.add("end");
    for (int round = 0; round < 2; round++) {
      heal();
      items.forEach(this::opens);
    }
    for (Item item : items) {
      assertThat(opens(item) || item.givenUp || isRetired(item)).as(item.uid + " opens").isTrue();
    }
  }
}
