package io.countersign.service.internal.keys;

import io.countersign.protocol.thresholdrsa.Octets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Creates, wraps and activates versions. Each act is reported before it is written. */
final class Rollover {
  private final Histories histories;
  private final MasterKey root;
  private final Domain domain;
  private final Derivation derivation;
  private final Consumer<KeyEvent> audit;
  private final Clock clock;

  Rollover(Histories histories, Roots roots, Domain domain, Consumer<KeyEvent> audit, Clock clock) {
    this.histories = histories;
    this.root = roots.first();
    this.domain = domain;
    this.derivation = new Derivation(root, domain).under(roots.current());
    this.audit = audit;
    this.clock = clock;
  }

  /**
   * Returns a history with a version that serves the label, adding one at the first use and after a
   * change of mechanism. That needs no hand-out: a server reads the store when it misses a version.
   */
  History serving(Label label, String by) {
    History known = histories.recent(label);
    return known.serving(label).isPresent() ? known : provide(label, by);
  }

  private synchronized History provide(Label label, String by) {
    return histories.update(
        label.name(),
        history -> {
          if (history.serving(label).isPresent()) {
            return history;
          }
          History staged = generated(history, label, by);
          return activated(staged, staged.pending().orElseThrow(), label, by);
        });
  }

  /** Stores a new version. One left by a crash, or by a concurrent rotation, is used instead. */
  History.Version stage(Label label, String by) {
    return histories
        .update(label.name(), history -> generated(history, label, by))
        .pending()
        .orElseThrow();
  }

  /**
   * Stores a new version if the current one has reached an age. The age is judged on the row that
   * the write replaces, so servers that race yield one version.
   */
  Optional<History.Version> stageIfDue(Label label, Duration age, String by) {
    long latest = clock.instant().minus(age).getEpochSecond();
    Predicate<History> due =
        history ->
            label.policySerial() >= history.policySerial()
                && history.serving(label).filter(key -> key.created() <= latest).isPresent();
    History stored =
        histories.update(
            label.name(), history -> due.test(history) ? generated(history, label, by) : history);
    return due.test(stored) ? stored.pending() : Optional.empty();
  }

  /** Stores an imported key as the new version. */
  History.Version stage(Label label, Material key, String by) {
    return histories
        .update(label.name(), history -> adding(history, label, key, true, by))
        .pending()
        .orElseThrow();
  }

  /** Makes a version current, unless it or a later one is current already. */
  History activate(Label label, History.Version version, String by) {
    return histories.update(label.name(), history -> activated(history, version, label, by));
  }

  private History activated(History history, History.Version version, Label label, String by) {
    if (history.current() >= version.number()) {
      return history;
    }
    report("activate", label.name(), version, by);
    return history.activating(version, label);
  }

  private History generated(History history, Label label, String by) {
    requireRecentPolicy(history, label);
    if (history.pending().filter(each -> each.serves(label) && !each.imported()).isPresent()) {
      return history;
    }
    return extended(history, label, by);
  }

  private History extended(History history, Label label, String by) {
    int number = history.versions().size() + 1;
    try (Material key =
        Derivation.covers(label) ? derivation.key(label, number) : label.type().generate()) {
      return adding(history, label, key, false, by);
    }
  }

  /**
   * Brings back a derived version that the store lacks. If the label is behind, it moves on to that
   * version, since the earlier ones were rotated out; but an imported key stays current.
   *
   * @param label with the version's mechanism
   */
  History.Version recover(Label label, int number, String by) {
    String uid = derivation.uid(label, number);
    return histories
        .update(label.name(), history -> caughtUp(history, label, number, by))
        .withUid(uid)
        .orElseGet(() -> unstored(derivation, label, number));
  }

  /** Returns a derived version without adding it to its label. */
  History.Version unstored(Derivation from, Label label, int number) {
    try (Material key = from.key(label, number)) {
      return version(from.uid(label, number), label, key, false);
    }
  }

  private History caughtUp(History history, Label label, int number, String by) {
    if (history.versions().size() >= number
        || history.numbered(history.current()).filter(History.Version::imported).isPresent()) {
      return history;
    }
    History longer = history;
    while (longer.versions().size() < number) {
      longer = extended(longer, label, by);
    }
    return activated(longer, longer.pending().orElseThrow(), label, by);
  }

  private static void requireRecentPolicy(History history, Label label) {
    if (label.policySerial() < history.policySerial()) {
      throw KeyException.unavailable(
          "label %s follows policy %d, and this server still has policy %d: try again"
              .formatted(label.name(), history.policySerial(), label.policySerial()));
    }
  }

  private History adding(History history, Label label, Material key, boolean imported, String by) {
    requireRecentPolicy(history, label);
    int number = history.versions().size() + 1;
    if (number > History.MAX_VERSIONS) {
      throw KeyException.refused(
          "label %s has %d versions, which is the limit: name a new label in the policy"
              .formatted(label.name(), History.MAX_VERSIONS));
    }
    String uid =
        !imported && Derivation.covers(label)
            ? derivation.uid(label, number)
            : derivation.randomUid(label, number);
    History.Version version = version(uid, label, key, imported);
    report(imported ? "import" : "create", label.name(), version, by);
    return history.adding(version);
  }

  private History.Version version(String uid, Label label, Material key, boolean imported) {
    History.Version bare =
        new History.Version(
            uid,
            KeyInfo.numberOf(uid),
            label.mechanism(),
            label.type(),
            clock.instant().getEpochSecond(),
            imported,
            key.publicKey(),
            "",
            Octets.EMPTY);
    return wrap(bare, label.isBase() ? "" : wrappingUid(BaseKey.wrapping(label.type())), key);
  }

  /** Moves the keys under older versions of a wrapping key to its current version. */
  void rewrap(BaseKey wrapping, String by) {
    String uid = wrappingUid(wrapping);
    String older = wrapping.label().name() + ":";
    Predicate<History.Version> due =
        version -> version.wrappedUnder().startsWith(older) && !version.wrappedUnder().equals(uid);
    for (String label : histories.labels()) {
      histories.update(
          label,
          history -> {
            history.newestFirst().filter(due).limit(1).forEach(v -> report("rewrap", label, v, by));
            return history.with(
                history.versions().stream().map(v -> due.test(v) ? rewrapped(v, uid) : v).toList());
          });
    }
  }

  /** Gives every stored version of the token key other bytes, which ends all tokens. */
  void voidTokens() {
    histories.update(
        BaseKey.TOKEN.label().name(),
        history -> history.with(history.versions().stream().map(this::voided).toList()));
  }

  private History.Version voided(History.Version version) {
    try (Material key = version.type().generate()) {
      return wrap(version, version.wrappedUnder(), key);
    }
  }

  /** Returns a version of another store, wrapped for this one. */
  History.Version takenFrom(Rollover other, History.Version version) {
    try (Material key = other.unwrap(version)) {
      return wrap(version, wrappingUid(BaseKey.wrapping(version.type())), key);
    }
  }

  private History.Version rewrapped(History.Version version, String under) {
    try (Material key = unwrap(version)) {
      return wrap(version, under, key);
    }
  }

  private String wrappingUid(BaseKey wrapping) {
    return serving(wrapping.label(), "").serving(wrapping.label()).orElseThrow().uid();
  }

  private History.Version wrap(History.Version version, String under, Material key) {
    try {
      return version.wrappedAs(
          under, Gcm.seal(wrappingKey(under), null, binding(version), key.secret()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime cannot encrypt with AES-GCM", e);
    }
  }

  Material unwrap(History.Version version) {
    try {
      Key wrapping = wrappingKey(version.wrappedUnder());
      return new Material(
          Gcm.open(wrapping, null, binding(version), version.wrapped().toByteArray()),
          version.publicKey());
    } catch (GeneralSecurityException e) {
      throw KeyException.damaged("key " + version.uid() + " does not match its wrapping key");
    }
  }

  private Key wrappingKey(String uid) throws GeneralSecurityException {
    if (uid.isEmpty()) {
      return root.derive(domain.context("base"));
    }
    Label label = KeyInfo.labelOf(uid).flatMap(BaseKey::named).orElseThrow().label();
    History.Version version =
        histories
            .recent(label)
            .withUid(uid)
            .or(() -> histories.read(label.name()).withUid(uid))
            .orElseThrow(() -> KeyException.damaged("wrapping key " + uid + " is missing"));
    try (Material key = unwrap(version)) {
      return version.type().decode(key.secret());
    }
  }

  private Octets binding(History.Version version) {
    return domain
        .context("key")
        .text(version.uid())
        .text(version.mechanism())
        .text(version.type().name())
        .toOctets();
  }

  void report(String action, String label, History.Version version, String by) {
    audit.accept(new KeyEvent(action, label, version.uid(), version.mechanism(), by));
  }
}
