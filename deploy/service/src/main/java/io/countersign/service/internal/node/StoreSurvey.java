package io.countersign.service.internal.node;

import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.service.internal.assessment.StoreFacts;
import io.countersign.service.internal.keys.KeyException;
import io.countersign.service.internal.keys.KeyInfo;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.ops.KeyLabels;
import io.countersign.service.internal.policy.Label;
import io.countersign.service.internal.policy.Mechanism;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.RetiredRoots;
import io.countersign.service.internal.storage.Storage;
import io.countersign.service.internal.storage.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gathers the {@link StoreFacts}, so that a health check never waits for a store. Thread-safe. */
public final class StoreSurvey {

  /** The same for those that the policy can let a retired root key give. */
  private static final String OF_RETIRED_ROOT = "keys-of-retired-root";

  private static final Logger LOG = LoggerFactory.getLogger(StoreSurvey.class);

  /** All keys of a database are read in only one of this many rounds. */
  private static final int SHARED_ROUNDS = 30;

  private final Path folder;
  private final Storage storage;
  private final EarlierStores earlier;
  private final Supplier<Lineage> lineage;
  private final Supplier<Optional<Policy>> policy;
  private final BooleanSupplier derivedRoot;
  private final Set<String> missed = new TreeSet<>();
  private long round;
  private long policySerial;
  private String lastProblem = "";
  private volatile StoreFacts facts;

  StoreSurvey(
      Path folder,
      Storage storage,
      Function<Path, Storage> open,
      Supplier<Lineage> lineage,
      Supplier<Optional<Policy>> policy,
      BooleanSupplier derivedRoot) {
    this.folder = folder;
    this.storage = storage;
    this.earlier = new EarlierStores(folder, storage, open);
    this.lineage = lineage;
    this.policy = policy;
    this.derivedRoot = derivedRoot;
    facts = new StoreFacts(storage.shared(), true, false, Optional.empty());
  }

  StoreFacts facts() {
    return facts;
  }

  /**
   * Returns true if an unsealing must ask for retired root keys, which may seal a store to merge.
   */
  boolean needsRetiredRoots() throws IOException {
    return lineage.get().minRoot() > 1 && earlier.isWaiting();
  }

  /** Opens the keys, merges earlier stores into them, and takes stock. */
  KeyServer open(int rootVersion, Supplier<KeyServer> opener) {
    try {
      earlier.begin(lineage.get(), rootVersion);
      KeyServer keys = opener.get();
      boolean done = false;
      try {
        earlier.mergeInto(keys);
        update(Optional.of(keys));
        done = true;
        return keys;
      } finally {
        if (!done) {
          keys.close();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs one round, which may wait for a database. */
  synchronized void run(Optional<KeyServer> keys) {
    keys.ifPresent(open -> missed.addAll(open.takeMissed()));
    long serial = policy.get().map(Policy::serial).orElse(0L);
    boolean due = !storage.shared() || round++ % SHARED_ROUNDS == 0 || serial != policySerial;
    policySerial = serial;
    update(due || !missed.isEmpty() ? keys : Optional.empty());
  }

  /** Checks that the store answers, and reads the keys if they are given. */
  synchronized void update(Optional<KeyServer> keys) {
    StoreFacts last = facts;
    try {
      var _ = storage.get(RootKeys.ROW);
      facts =
          keys.isPresent()
              ? new StoreFacts(last.shared(), true, false, Optional.of(read(keys.get())))
              : new StoreFacts(last.shared(), true, last.damaged(), last.keys());
      lastProblem = "";
    } catch (StorageException e) {
      facts = new StoreFacts(last.shared(), false, last.damaged(), last.keys());
      warn(e);
    } catch (KeyException e) {
      boolean damaged = e.kind() == KeyException.Kind.DAMAGED;
      facts = new StoreFacts(last.shared(), true, damaged, last.keys());
      warn(e);
    } catch (IOException e) {
      facts = new StoreFacts(last.shared(), true, false, Optional.empty());
      warn(e);
    }
  }

  private void warn(Exception problem) {
    if (!lastProblem.equals(problem.getMessage())) {
      lastProblem = String.valueOf(problem.getMessage());
      LOG.warn("cannot read the store: {}", lastProblem);
    }
  }

  private StoreFacts.Keys read(KeyServer keys) throws IOException {
    Lineage ring = lineage.get();
    Optional<Policy> inForce = policy.get();
    List<KeyInfo> stored = keys.search(key -> true);
    List<String> missing = missing(keys, stored, inForce);
    List<String> curable =
        missing.stream().filter(uid -> ofRetiredRoot(keys, uid, inForce).isPresent()).toList();
    List<String> lacking = missing.stream().filter(uid -> !curable.contains(uid)).toList();
    if (lacking.stream().anyMatch(missed::contains) && !storage.shared()) {
      earlier.want(ring.ids());
    }
    list(OF_RETIRED_ROOT, curable);
    list(StoreFacts.MISSING_LIST, lacking);
    missed.clear();
    return new StoreFacts.Keys(
        keys.rootVersion(),
        isUnsaved(StoreOnly.update(folder, keys, derivedRoot.getAsBoolean()), ring),
        ring.own().stream()
            .reduce((older, newer) -> newer)
            .filter(copy -> copy.formerCards().isEmpty())
            .isPresent(),
        earlier.wanted(),
        earlier.isWaiting(),
        lacking.size(),
        curable.stream().flatMap(uid -> KeyInfo.labelOf(uid).stream()).distinct().toList(),
        inForce.map(one -> behind(one, stored)).orElse(Map.of()),
        earlier.isIncompleteSince(ring.minRoot())
            ? inForce.map(StoreSurvey::fragile).orElse(List.of("its labels"))
            : List.of());
  }

  private List<String> listed(String file) throws IOException {
    return StoreOnly.read(folder.resolve(file)).orElse(List.of());
  }

  private void list(String file, List<String> uids) throws IOException {
    if (!uids.equals(listed(file))) {
      StoreOnly.write(folder.resolve(file), uids);
    }
  }

  /** Returns the keys that were missed, and that are still neither at hand nor given up. */
  private List<String> missing(KeyServer keys, List<KeyInfo> stored, Optional<Policy> inForce)
      throws IOException {
    List<String> listed = new ArrayList<>(listed(StoreFacts.MISSING_LIST));
    listed.addAll(listed(OF_RETIRED_ROOT));
    missed.addAll(keys.takeMissed());
    listed.forEach(missed::remove);
    Set<String> uids = new TreeSet<>(listed);
    uids.addAll(missed);
    stored.forEach(key -> uids.remove(key.uid()));
    keys.seenEarlierKeys().forEach(uids::remove);
    return uids.stream()
        .filter(uid -> KeyInfo.labelOf(uid).isPresent())
        .filter(uid -> inForce.isEmpty() || isNeeded(keys, uid, inForce))
        .toList();
  }

  private static boolean isNeeded(KeyServer keys, String uid, Optional<Policy> inForce) {
    return labelOf(uid, inForce)
            .filter(one -> KeyInfo.numberOf(uid) >= one.minVersion())
            .isPresent()
        && ofRetiredRoot(keys, uid, inForce)
            .map(label -> label.retiredRoots() == RetiredRoots.SEEN)
            .orElse(true);
  }

  private static Optional<Label> labelOf(String uid, Optional<Policy> inForce) {
    return inForce.flatMap(one -> KeyInfo.labelOf(uid).map(name -> one.labels().get(name)));
  }

  /** Returns a key's label, if the policy can let a retired root key give that key. */
  private static Optional<Label> ofRetiredRoot(
      KeyServer keys, String uid, Optional<Policy> inForce) {
    return labelOf(uid, inForce)
        .filter(label -> label.mechanism().kind() == Mechanism.Kind.ENCRYPTION)
        .filter(label ->
            Stream.concat(Stream.of(label.mechanism()), label.formerMechanisms().stream())
                .map(one ->
                    KeyLabels.of(inForce.orElseThrow(), label)
                        .with(one.toString(), KeyLabels.type(one)))
                .anyMatch(former -> keys.isOfRetiredRoot(former, uid)));
  }

  private boolean isUnsaved(List<String> names, Lineage ring) throws IOException {
    for (CopyState copy : ring.own()) {
      if (!storage.shared()
          && copy.restorable()
          && StoreOnly.lacking(folder, copy.id(), names).isEmpty()) {
        return false;
      }
    }
    return !names.isEmpty();
  }

  private static Map<String, Integer> behind(Policy inForce, List<KeyInfo> stored) {
    Map<String, Integer> current = new HashMap<>();
    stored.stream()
        .filter(key -> key.state() == KeyInfo.State.CURRENT)
        .forEach(key -> current.put(key.label(), key.version()));
    Map<String, Integer> rotations = new TreeMap<>();
    for (Label label : inForce.labels().values()) {
      int lack = label.minVersion() - current.getOrDefault(label.name(), 0);
      if (label.minVersion() > 1 && lack > 0) {
        rotations.put(label.name(), lack);
      }
    }
    return rotations;
  }

  /** Returns the labels with derived keys for which {@code retired-roots = all} is no help. */
  private static List<String> fragile(Policy inForce) {
    return inForce.rules().stream()
        .flatMap(rule -> rule.decision().incoming().stream())
        .filter(side -> !side.managed() || side.mechanism().kind() != Mechanism.Kind.ENCRYPTION)
        .flatMap(side -> side.labels().stream())
        .filter(label -> !label.mechanism().isRsa() || !label.formerMechanisms().isEmpty())
        .map(Label::name)
        .distinct()
        .sorted()
        .toList();
  }
}
