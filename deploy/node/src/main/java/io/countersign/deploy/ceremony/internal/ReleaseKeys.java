package io.countersign.deploy.ceremony.internal;

import com.typesafe.config.ConfigUtil;
import io.countersign.assessment.internal.facts.DefaultLock;
import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanAccess;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The signing keys that a new ring gets besides its admin key: one for each group of signature
 * formats. Writes them as entries of a ring file, or into a ceremony's plan.
 *
 * @param formats as in {@link SetupBlock}
 * @param main the name of the key for the group {@code raw}
 * @param type the type of each new key whose formats allow it; empty for the recommended type
 * @param bits the size of new RSA keys
 * @param imported an existing key, which serves the first group
 */
public record ReleaseKeys(
    List<String> formats,
    String main,
    Optional<KeyType> type,
    int bits,
    Protection protection,
    Optional<Imported> imported) {
  /** An existing key, and its file on the host of the device that will split it into shares. */
  public record Imported(int bits, PlanKey.Existing existing) {}

  /**
   * The files that approvers must compare, and what opens the keys' shares.
   *
   * @param unlock empty for the approvers' cards, provided that there is a spare one
   */
  public record Protection(FileLimits.Compare compare, Optional<String> unlock) {
    private String unlockFor(int people) {
      if (unlock.isPresent()) {
        return unlock.get();
      }
      Optional<String> obstacle =
          DefaultLock.obstacle(List.of(new DefaultLock.Cards("the ring", people, RingPlan.QUORUM)));
      if (obstacle.isPresent()) {
        throw new IllegalArgumentException(
            "approvers' cards lock the keys by default, but %s. Enrol %d to %d people, or choose --unlock file, with which copies of enough disks are the keys%s"
                .formatted(
                    obstacle.get(),
                    RingPlan.QUORUM + 1,
                    Keepers.MOST,
                    people > Keepers.MOST
                        ? ""
                        : ", or --unlock request, with which one lost card ends them"));
      }
      return Custody.Storage.REQUEST;
    }
  }

  private record Key(
      String name, FormatGroup group, KeyType type, int bits, PlanKey.Existing existing) {}

  public List<FormatGroup> groups() {
    return SetupBlock.groups(formats);
  }

  /** Returns a copy whose first group has an existing key. */
  public ReleaseKeys importing(Imported key) {
    FormatGroup first = groups().getFirst();
    if (!types(first).contains(KeyType.ofBits(key.bits()))) {
      throw new IllegalArgumentException(
          "the imported key signs the first of --formats, and %s takes no %s key: put another format first"
              .formatted(first.label(), KeyType.describe(key.bits())));
    }
    return new ReleaseKeys(formats, main, type, bits, protection, Optional.of(key));
  }

  /** Refuses the keys if a machine would hold one of them whole. */
  public void requireNoDealer() {
    for (Key key : keys()) {
      if (key.type().hasDealer() || !key.existing().equals(PlanKey.Existing.NONE)) {
        throw new IllegalArgumentException(
            "--no-dealer makes only new Ed25519 keys, but key %s would be %s: leave out one or the other. 'countersign key add' can add such a key later"
                .formatted(key.name(), key.type().hasDealer() ? "RSA" : "imported"));
      }
    }
  }

  /** Returns a group's possible types. In the group raw, only sigstore and cosign need RSA. */
  private List<KeyType> types(FormatGroup group) {
    boolean isOnlyRaw =
        formats.stream()
            .filter(format -> SetupBlock.group(format) == group)
            .allMatch(FormatGroup.RAW.label()::equals);
    return isOnlyRaw ? List.of(KeyType.RSA, KeyType.ED25519) : RecommendedRing.keyTypes(group);
  }

  private List<Key> keys() {
    return groups().stream().map(this::key).toList();
  }

  private Key key(FormatGroup group) {
    String name = group == FormatGroup.RAW ? main : RecommendedRing.keyName(group);
    if (imported.isPresent() && group == groups().getFirst()) {
      Imported key = imported.get();
      return new Key(name, group, KeyType.ofBits(key.bits()), key.bits(), key.existing());
    }
    List<KeyType> possible = types(group);
    KeyType chosen = type.filter(possible::contains).orElse(possible.getFirst());
    int size =
        switch (chosen) {
          case RSA -> bits;
          case ED25519 -> KeyType.ED25519_BITS;
        };
    return new Key(name, group, chosen, size, PlanKey.Existing.NONE);
  }

  /** Returns one line for each key, for the list {@code keys} of a ring file. */
  public List<String> lines(int people) {
    String unlock = protection.unlockFor(people);
    return keys().stream().map(key -> line(key, unlock)).toList();
  }

  private String line(Key key, String unlock) {
    List<String> settings = new ArrayList<>(List.of("name = " + key.name()));
    settings.add(
        switch (key.type()) {
          case RSA -> "bits = " + key.bits();
          case ED25519 -> "type = ed25519";
        });
    settings.add("unlock = " + unlock);
    settings.add(
        "limits { format = %s, compare = %s }"
            .formatted(key.group().label(), protection.compare().label()));
    if (!key.existing().file().isEmpty()) {
      settings.add("import = " + ConfigUtil.quoteString(key.existing().file()));
    }
    if (!key.existing().passphrase().isEmpty()) {
      settings.add(
          "import-passphrase-file = " + ConfigUtil.quoteString(key.existing().passphrase()));
    }
    return "  { " + String.join(", ", settings) + " }";
  }

  /**
   * Returns a local ring's plan with these keys in place of its document key, and with reminders to
   * refresh each key.
   */
  public Plan replaceIn(Plan plan) {
    PlanKey admin = plan.swa();
    List<PlanKey> all = new ArrayList<>(List.of(admin));
    AccessPolicy planned = plan.access().policy();
    AccessPolicy policy = reminding(planned, admin.name(), planned.custody().unlock(admin.name()));
    String unlock = protection.unlockFor(policy.people().size());
    for (Key key : keys()) {
      all.add(planned(key, admin));
      policy = reminding(policy.with(limits(key)), key.name(), unlock);
    }
    List<String> names = all.stream().map(PlanKey::name).toList();
    for (AccessPolicy.Requester requester : policy.requesters()) {
      policy = policy.with(new AccessPolicy.Requester(requester.name(), requester.person(), names));
    }
    return new Plan(
        plan.v(),
        plan.ring(),
        plan.nonce(),
        plan.issued(),
        plan.notAfter(),
        plan.lead(),
        plan.seats(),
        Plan.ofOneOwner(plan.agents(), all),
        all,
        plan.guard(),
        plan.manufacturers(),
        plan.before(),
        PlanAccess.of(policy));
  }

  private static AccessPolicy reminding(AccessPolicy policy, String key, String unlock) {
    return policy.custody(custody ->
        custody.with(new Custody.Storage(key, unlock, RecommendedRing.REFRESH.toSeconds())));
  }

  private AccessPolicy.Limits limits(Key key) {
    return new AccessPolicy.Limits(
        key.name(),
        List.of(),
        List.of(),
        Map.of(
            Bound.FORMAT.label(), Bound.FORMAT.parse(key.group().label()),
            Bound.COMPARE.label(), Bound.COMPARE.parse(protection.compare().label())));
  }

  /** Returns a key's entry in a plan, with the template's threshold, devices and quorums. */
  private static PlanKey planned(Key key, PlanKey template) {
    return new PlanKey(
        key.name(),
        Purposes.DOCUMENT,
        key.bits(),
        template.threshold(),
        Map.of(SigningMode.PARALLEL.label(), key.type().algorithmLabels()),
        switch (key.type()) {
          case RSA -> "";
          case ED25519 -> Family.FROST.label();
        },
        template.devices(),
        template.quorums(),
        /* digestOnly= */ true,
        "",
        key.existing());
  }
}
