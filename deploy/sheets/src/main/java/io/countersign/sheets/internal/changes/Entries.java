package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.evidence.internal.change.ChangedApprovers;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.LimitText;
import io.countersign.protocol.internal.link.RetiredLinkKeys;
import io.countersign.protocol.internal.policy.RuleText;
import io.countersign.protocol.internal.unwrap.DomainRoots;
import io.countersign.protocol.time.internal.Durations;
import io.countersign.sheets.internal.Members;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Writes out a configuration as labelled fields, by kind and name of entry. A field that is empty
 * or switched off is left out.
 */
final class Entries {
  static final String NONE = "none";
  static final String YES = "yes";
  static final String LEAVING = "leaving";
  static final String REVOKED = "revoked";
  static final String DELETED = "deleted";

  static final String RIGHT = "right to approve for ";
  private static final String APPROVALS = "approvals at ";
  private static final String LOCK = "lock of key ";

  /** The starts of the labels that end with a key's or a device's name. */
  static final List<String> SERIES = List.of(RIGHT, APPROVALS, LOCK);

  private static final List<String> KINDS =
      List.of(
          "ring",
          "party",
          "approver",
          "key",
          "guard",
          "manufacturer",
          "class",
          "resharing",
          "copy",
          "restoration",
          "revocation of delegation",
          "domain",
          "engine",
          "export",
          "build");

  private final Map<String, Map<String, Map<String, String>>> kinds = new LinkedHashMap<>();

  /** The fields of one entry. */
  private record Fields(Map<String, String> values) {
    Fields put(String label, String value) {
      if (!value.isEmpty()) {
        values.merge(label, value, (first, second) -> first + "; " + second);
      }
      return this;
    }

    Fields flag(String label, boolean set) {
      return put(label, set ? YES : "");
    }
  }

  private Entries() {
    KINDS.forEach(kind -> kinds.put(kind, new LinkedHashMap<>()));
  }

  /**
   * Returns the fields by kind and name. It leaves out those that are costly to describe if the
   * other configuration is sure to have the same ones.
   */
  static Map<String, Map<String, Map<String, String>>> of(
      Configuration configuration, Configuration other) {
    RingRecord record = configuration.record();
    AccessPolicy policy = configuration.policy();
    Entries entries = new Entries();
    entries.entry("ring", record.ring());
    AccessPolicy others = other.policy();
    for (int at = 0; at < record.parties().size(); at++) {
      RingRecord.PartyEntry party = record.parties().get(at);
      entries.entry("party", party.name());
      if (!isAt(other.record().parties(), at, party)
          || !policy.requester(party.name()).equals(others.requester(party.name()))) {
        entries.party(party, policy);
      }
    }
    policy.requesters().forEach(entries::requester);
    Set<String> approvers = ChangedApprovers.between(other, configuration);
    for (AccessPolicy.Person person : policy.people()) {
      String name = person.name();
      if (!approvers.contains(name)) {
        continue;
      }
      entries.entry("approver", name);
      if (!others.person(name).equals(Optional.of(person))
          || !Members.kind(others, name).equals(Members.kind(policy, name))) {
        entries.person(person, policy);
      }
    }
    policy.machines().forEach(entries::machine);
    Map<String, List<RingRecord.AgentEntry>> known = registrations(other, approvers);
    registrations(configuration, approvers)
        .forEach((name, at) -> {
          entries.entry("approver", name);
          if (!at.equals(known.get(name)) || isListed(policy, name) != isListed(others, name)) {
            entries.approver(name, at, policy);
          }
        });
    for (int at = 0; at < record.keys().size(); at++) {
      RingRecord.KeyEntry key = record.keys().get(at);
      String name = key.metadata().name();
      entries.entry("key", name);
      if (!isAt(other.record().keys(), at, key) || !policy.key(name).equals(others.key(name))) {
        entries.key(key, policy);
      }
    }
    policy.keys().forEach(entries::settings);
    policy.limits().forEach(entries::limits);
    record.guards().forEach(entries::guard);
    policy.manufacturers().forEach(entries::manufacturer);
    policy.classes().forEach(entries::localClass);
    entries.custody(policy.custody());
    entries.delegations(policy.delegations());
    entries.services(policy.services());
    entries.software(policy.software());
    return entries.kinds;
  }

  /** Returns the word that users read for a kind of entry. */
  static String noun(String kind) {
    return kind.equals("party") ? "member" : kind;
  }

  private static <T> boolean isAt(List<T> entries, int at, T entry) {
    return at < entries.size() && entries.get(at).equals(entry);
  }

  private static Map<String, List<RingRecord.AgentEntry>> registrations(
      Configuration of, Set<String> names) {
    return grouped(
        of.record().agents().stream().filter(agent -> names.contains(agent.name())).toList(),
        RingRecord.AgentEntry::name,
        agent -> agent);
  }

  private static boolean isListed(AccessPolicy policy, String approver) {
    return policy.person(approver).isPresent() || policy.machine(approver).isPresent();
  }

  private void software(Software all) {
    for (Software.Build build : all.builds()) {
      entry("build", build.hash())
          .put(
              "use",
              all.former().contains(build)
                  ? "allowed until the update is finished"
                  : "to run on every node, with access to shares and keys")
          .put("version", build.version())
          .put("SHA-256 of the tarball", build.tarball())
          .put("size of the tarball", build.size() == 0 ? "" : build.size() + " bytes");
    }
  }

  private void services(Services all) {
    for (Services.Domain domain : all.domains()) {
      entry("domain", domain.name())
          .put("kind", domain.test() ? "test" : "live")
          .put("unwrap key", domain.unwrapKey())
          .put("root key", DomainRoots.isDerived(all, domain) ? "derived from the unwrap key" : "")
          .put("root key version", aboveOne(DomainRoots.version(all, domain)))
          .put("root keys retired below version", aboveOne(DomainRoots.minVersion(all, domain)))
          .put("SHA-256 of the policy", domain.policyHash())
          .put(
              "policy serial",
              domain.policySerial() == 0 ? "" : String.valueOf(domain.policySerial()));
    }
    all.nodes()
        .forEach(node ->
            entry("party", node.name()).put("domain whose root key it gets", node.domain()));
    for (Services.Engine engine : all.engines()) {
      if (DomainRoots.isEntry(all, engine)) {
        continue;
      }
      if (RetiredLinkKeys.isEntry(engine)) {
        entry("retirement", "of the link keys " + engine.fingerprint())
            .put("domain", engine.domain());
        continue;
      }
      entry("engine", engine.name())
          .put("domain", engine.domain())
          .put("kind", engine.kind())
          .put("fingerprint", engine.fingerprint())
          .flag("removed", engine.removed());
    }
    for (Services.Export export : all.exports()) {
      entry(
              "export",
              "of %s, version %d, from domain %s"
                  .formatted(export.label(), export.version(), export.domain()))
          .put(
              "recipient of the data key",
              "key "
                  + Fingerprints.serial(export.recipient())
                  + ", until "
                  + Fingerprints.time(export.until()));
    }
  }

  private void delegations(Delegations all) {
    for (Delegations.Held held : all.held()) {
      entry("approver", held.name()).put("nodes that hold the key", or(held.nodes(), NONE));
    }
    for (Delegations.Served served : all.served()) {
      entry("approver", served.name()).put("node that serves the key to a browser", served.node());
    }
    for (Delegations.Role role : all.roles()) {
      entry("approver", role.name())
          .put("holders who may act as this role", or(role.holders(), NONE));
    }
    for (Delegations.Service service : all.services()) {
      entry("party", service.node()).put("held-key service", service.address());
    }
    all.revoked().forEach(id -> entry("revocation of delegation", id).flag("permanent", true));
  }

  private Fields entry(String kind, String name) {
    return new Fields(
        kinds
            .computeIfAbsent(kind, _ -> new LinkedHashMap<>())
            .computeIfAbsent(name, _ -> new LinkedHashMap<>()));
  }

  private void party(RingRecord.PartyEntry party, AccessPolicy policy) {
    boolean unlimited =
        party.role().equals("requester") && policy.requester(party.name()).isEmpty();
    entry("party", party.name())
        .put("role", party.role().equals(Role.AGENTS.label()) ? "approvers' node" : party.role())
        .put("address", party.address())
        .put("identity key", Fingerprints.serial(party.identity()))
        .put("agreement key", Fingerprints.serial(party.agreement()))
        .put("TLS certificate", Fingerprints.certificate(party.tls()))
        .put("former TLS certificate still trusted", Fingerprints.certificate(party.formerTls()))
        .put("right to request", unlimited ? "every key" : "")
        .flag(REVOKED, party.revoked());
  }

  private void requester(AccessPolicy.Requester requester) {
    entry("party", requester.name())
        .put("right to request", keys(requester.keys()))
        .put("linked person", requester.person());
    OidcIdentity oidc = requester.oidc();
    if (oidc != null) {
      Fields fields = entry("party", requester.name()).put("OIDC issuer", quoted(oidc.issuer()));
      oidc.claims()
          .forEach((name, value) -> fields.put("required claim " + quoted(name), quoted(value)));
      oidc.keys()
          .forEach(
              (id, modulus) -> fields.put("issuer key " + quoted(id), Fingerprints.of(modulus)));
    }
  }

  private void person(AccessPolicy.Person person, AccessPolicy policy) {
    entry("approver", person.name())
        .put("kind", Members.kind(policy, person.name()))
        .put("title", person.title().isEmpty() ? "" : quoted(person.title()))
        .put("class", person.agentClass())
        .put("enrolment", Fingerprints.enrolment(person.enrolment()));
  }

  private void machine(AccessPolicy.Machine machine) {
    Fields fields =
        entry("approver", machine.name())
            .put("kind", "machine")
            .put("approval", machine.rules().isEmpty() ? "of nothing" : "by its rules")
            .put("enrolment", Fingerprints.enrolment(machine.enrolment()));
    for (int i = 0; i < machine.rules().size(); i++) {
      fields.put("rule " + (i + 1), rule(machine.rules().get(i)));
    }
  }

  private static String rule(MachineRule rule) {
    return "requesters %s; keys %s; purposes %s; names %s; %s"
            .formatted(
                or(rule.requesters(), "(any)"),
                or(rule.keys(), "(any but the admin key)"),
                or(
                    RuleText.purposes(rule),
                    rule.keys().isEmpty()
                        ? "(any but unwrapping or a change of the key)"
                        : "(any but a change of the key)"),
                or(rule.names().stream().map(Entries::quoted).toList(), "(any)"),
                rule.perHour() == 0 ? "no hourly limit" : "at most " + rule.perHour() + " per hour")
        + RuleText.build(rule);
  }

  private void approver(String name, List<RingRecord.AgentEntry> at, AccessPolicy policy) {
    Fields fields = entry("approver", name);
    if (!isListed(policy, name)) {
      fields.put("kind", "machine").put("approval", "without rules");
    }
    fields
        .put("card", common(at, agent -> Fingerprints.serial(agent.userKey())))
        .put("card expiry", common(at, agent -> Fingerprints.time(agent.notAfter())))
        .put("node", common(at, RingRecord.AgentEntry::node))
        .put("devices", String.join(", ", at.stream().map(RingRecord.AgentEntry::device).toList()));
    Map<String, String> rights = new TreeMap<>();
    for (RingRecord.AgentEntry agent : at) {
      agent.keys().forEach(key -> rights.merge(key, agent.device(), (a, b) -> a + ", " + b));
    }
    rights.forEach((key, devices) -> fields.put(RIGHT + key, "at " + devices));
    fields.put(REVOKED, common(at, agent -> agent.revoked() ? YES : ""));
  }

  /** Returns the value that all registrations share, or else each value with its devices. */
  private static String common(
      List<RingRecord.AgentEntry> registrations, Function<RingRecord.AgentEntry, String> field) {
    Map<String, List<String>> devices =
        grouped(registrations, field, RingRecord.AgentEntry::device);
    return devices.size() == 1
        ? field.apply(registrations.get(0))
        : devices.entrySet().stream()
            .map(e -> (e.getKey().isEmpty() ? NONE : e.getKey()) + " at " + or(e.getValue(), ""))
            .collect(Collectors.joining("; "));
  }

  /** Returns true if a key signs digests, and no limit makes its approvers compare those files. */
  static boolean signsUnseen(KeyRecord key, AccessPolicy policy) {
    return key.signsAnything()
        && FileLimits.of(policy.limits(key.name()))
            .filter(limits -> limits.compare() != FileLimits.Compare.OPTIONAL)
            .isEmpty();
  }

  private void key(RingRecord.KeyEntry entry, AccessPolicy policy) {
    KeyRecord key = entry.metadata();
    Fields fields =
        entry("key", key.name())
            .put("fingerprint", Fingerprints.publicKey(entry))
            .put("purposes", key.purpose())
            .flag("signing of any bytes, unseen", signsUnseen(key, policy))
            .flag(
                "signing of digests, once approvers have compared the file",
                key.signsAnything() && !signsUnseen(key, policy))
            .flag("imported, so a whole copy may exist", key.imported())
            .put("minisign key id", Objects.requireNonNullElse(key.minisignId(), ""))
            .put("threshold", key.threshold() + " of " + key.devices().size() + " devices")
            .put("devices", or(key.devices().stream().map(KeyRecord.Device::name).toList(), ""))
            .put("algorithms", new TreeMap<>(key.algorithms()).toString().replaceAll("[{}]", ""))
            .put(
                "signed metadata",
                "version " + key.version() + ", " + Fingerprints.of(entry.record()))
            .put("sharings", Fingerprints.sharings(entry))
            .put("epoch", epoch(entry))
            .flag(DELETED, entry.deleted());
    if (!entry.holders().isEmpty()) {
      fields.put(
          "share receipts",
          entry.holders().stream().filter(receipt -> !receipt.isEmpty()).count()
              + ", "
              + Fingerprints.of(String.join(",", entry.holders())));
    }
    if (policy.key(key.name()).isEmpty()) {
      fields.put("owner consent", "the default");
    }
    Map<String, Integer> quorums = new TreeMap<>(key.quorums());
    policy.key(key.name()).ifPresent(settings -> quorums.putAll(settings.quorums()));
    fields.put(
        "quorum",
        grouped(List.copyOf(quorums.entrySet()), e -> e.getValue().toString(), Map.Entry::getKey)
            .entrySet()
            .stream()
            .map(e -> e.getKey() + " at " + String.join(", ", e.getValue()))
            .collect(Collectors.joining("; ")));
  }

  private static String epoch(RingRecord.KeyEntry entry) {
    int epoch = entry.families().stream().mapToInt(PublicRecordEntry::epoch).max().orElse(0);
    return epoch == 0 ? "" : String.valueOf(epoch);
  }

  private void settings(AccessPolicy.Key key) {
    entry("key", key.name())
        .flag("self-approval", key.selfApproval())
        .flag("veto", key.veto())
        .flag("chained approvals", key.chained())
        .put("owner consent", key.ownerConsent() ? "required" : "not required");
  }

  private void limits(AccessPolicy.Limits limits) {
    Fields fields = entry("key", limits.name());
    LimitText.described(limits).forEach((label, value) -> fields.put("limit " + label, value));
  }

  private void guard(GuardPolicy guard) {
    Fields fields =
        entry("guard", guard.device())
            .put("sources", String.join(", ", guard.sources()))
            .put("need", String.valueOf(guard.need()))
            .put("disarm-after", millis(guard.disarmAfterMillis()))
            .put(
                "erase-after",
                guard.heartbeat().erases()
                    ? millis(guard.eraseAfterMillis()) + " of silence, which destroys its shares"
                    : "never");
    if (!guard.satellites().isEmpty()) {
      fields
          .put("satellites", String.join(", ", guard.satellites()))
          .put("need-satellites", String.valueOf(guard.needSatellites()))
          .put("validity of a satellite's answer", millis(guard.wordMillis()))
          .put("satellite polling interval", millis(guard.askMillis()))
          .put("erase-when-off", guard.eraseWhenOff() ? "yes, which destroys its shares" : "");
    }
  }

  private void manufacturer(AccessPolicy.Manufacturer maker) {
    entry("manufacturer", maker.name())
        .put("certificate", Fingerprints.certificate(maker.certificate()))
        .put("card models", models(maker.cards()))
        .put("device models", models(maker.devices()));
  }

  private static String models(List<AccessPolicy.Model> models) {
    return models.stream().map(Entries::model).collect(Collectors.joining(", "));
  }

  private static String model(AccessPolicy.Model model) {
    return quoted(model.name())
        + (model.standard().isEmpty() ? "" : " to " + quoted(model.standard()))
        + (model.certificate().isEmpty()
            ? ""
            : " by certificate " + Fingerprints.certificate(model.certificate()))
        + (model.cardSignature() ? " with card signatures" : "");
  }

  private void localClass(AccessPolicy.LocalClass managed) {
    entry("class", managed.name())
        .put("device whose people manage it alone", managed.device())
        .put("quorum", String.valueOf(managed.quorum()))
        .put("members' rights", keys(managed.keys()));
  }

  private void custody(Custody custody) {
    custody.reshares().forEach(this::resharing);
    custody.leaving().forEach(device -> entry("party", device).flag(LEAVING, true));
    for (Custody.Storage storage : custody.keys()) {
      long every = storage.refreshEvery();
      entry("key", storage.name())
          .put("unlock", storage.unlock().equals(Custody.Storage.FILE) ? "" : storage.unlock())
          .put(
              "refresh schedule",
              every == 0
                  ? ""
                  : "every "
                      + Durations.text(Duration.ofSeconds(every))
                      + (ReshareOrder.onlyReminds(custody) ? ", as a reminder" : ""));
    }
    custody.copies().forEach(this::copy);
    for (Custody.Restore restore : custody.restores()) {
      entry("restoration", restore.id())
          .put("of", restore.party())
          .put("from copy", restore.copy());
    }
    for (Custody.Origin origin : custody.origins()) {
      entry("party", origin.device())
          .put("manufacturer's certificates", Fingerprints.of(String.join(",", origin.chain())));
    }
  }

  private void resharing(Custody.Reshare order) {
    Fields fields =
        entry("resharing", "of key " + order.key())
            .put("threshold", order.threshold() + " of " + order.devices().size() + " devices")
            .put("devices", or(order.devices().stream().map(Custody.Holder::device).toList(), ""))
            .put("ordered after record", String.valueOf(order.ordered()));
    for (Custody.Holder holder : order.devices()) {
      fields.put(
          APPROVALS + holder.device(), holder.quorum() + " of " + or(holder.approvers(), "nobody"));
    }
  }

  private void copy(Custody.Copy copy) {
    Fields fields =
        entry("copy", copy.id())
            .put("kind", copy.kind())
            .put("of", copy.party())
            .put("opened by", copy.need() + " of " + copy.custodians().size() + " custodians");
    for (Custody.Custodian one : copy.custodians()) {
      fields.put("custodian " + one.name(), "key " + Fingerprints.serial(one.agreement()));
    }
    if (!copy.enrolment().isEmpty()) {
      fields.put("enrolment", Fingerprints.of(copy.enrolment()));
    }
    if (!copy.keyIds().isEmpty()) {
      fields.put(
          "sharings",
          copy.keyIds().size() + ", " + Fingerprints.of(String.join(",", copy.keyIds())));
    }
    for (Custody.Lock lock : copy.locks()) {
      fields.put(LOCK + lock.key(), lock.need() + " of " + or(lock.cards(), "nobody"));
    }
  }

  private static String keys(List<String> keys) {
    return keys.isEmpty() ? "no key" : "only " + String.join(", ", keys);
  }

  private static String millis(long millis) {
    return Durations.text(Duration.ofMillis(millis));
  }

  private static String or(List<String> values, String ifEmpty) {
    return values.isEmpty() ? ifEmpty : String.join(", ", values);
  }

  /** Quotes free text, so that it cannot pass for the words around it. */
  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private static <T, V> Map<String, List<V>> grouped(
      List<T> items, Function<T, String> key, Function<T, V> value) {
    return items.stream()
        .collect(
            Collectors.groupingBy(
                key, LinkedHashMap::new, Collectors.mapping(value, Collectors.toList())));
  }

  private static String aboveOne(int version) {
    return version > 1 ? Integer.toString(version) : "";
  }
}
