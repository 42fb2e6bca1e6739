package io.countersign.deploy.fuzz;

import io.countersign.acme.internal.AcmeParts;
import io.countersign.admin.internal.incidents.devicelog.DeviceLogParts;
import io.countersign.admin.internal.index.AptParts;
import io.countersign.admin.internal.index.ChecksumParts;
import io.countersign.admin.internal.index.RepomdParts;
import io.countersign.client.internal.link.BroadcastParts;
import io.countersign.client.internal.link.DeliveryParts;
import io.countersign.client.internal.link.JoseParts;
import io.countersign.client.internal.link.MirrorParts;
import io.countersign.client.internal.openpgp.KeyboxParts;
import io.countersign.protocol.engine.internal.token.ProtectionParts;
import io.countersign.protocol.internal.link.LayerParts;
import io.countersign.protocol.internal.link.SuiteParts;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** The fuzz targets by name. An entry is one target, or a group of related ones: its parts. */
public final class Entries {
  private static final Map<String, Callable<Map<String, ? extends Entry>>> ALL = new TreeMap<>();

  static {
    single("api-submit", SubmitBodies::new);
    single("approvals", Approvals::new);
    single("beats", Beats::new);
    single("cards", Cards::new);
    single("ceremony", CeremonyMessages::new);
    single("checksums", ChecksumParts::list);
    single("configuration", Configurations::new);
    single("dissents", Dissents::new);
    single("documents", Documents::new);
    single("envelopes", Envelopes::new);
    single("evidence", EvidenceBundles::new);
    single("release-evidence", ReleaseEvidenceFiles::new);
    single("keybox", KeyboxParts::records);
    single("keys", KeyFiles::new);
    single("links", Links::new);
    single("logs", NodeLogs::new);
    single("messages", Messages::new);
    single("plans", Plans::new);
    single("requests", Requests::new);
    single("ring-records", RingRecords::new);
    single("satellites", Satellites::new);
    single("shares", ShareFiles::new);
    ALL.put("acme", AcmeParts::parts);
    ALL.put("apt", AptParts::parts);
    ALL.put("ed25519", Entries::edwards);
    ALL.put("arguments", Arguments::parts);
    ALL.put("custody", Custodies::parts);
    ALL.put("device-logs", DeviceLogParts::parts);
    ALL.put("dnf", RepomdParts::parts);
    ALL.put("identities", Identities::parts);
    ALL.put("journals", Journals::parts);
    ALL.put("key-stores", KeyStores::parts);
    ALL.put("link-suites", Entries::linkSuites);
    ALL.put("parcels", Parcels::parts);
    ALL.put("pki", Pki::parts);
    ALL.put("records-v3", Records::parts);
    ALL.put("releases", LicensedPackages::parts);
    ALL.put("ring-files", RingFiles::parts);
    ALL.put("ring-states", RingStates::parts);
    ALL.put("service", ServiceInputs::parts);
    ALL.put("signatures", SignatureFiles::parts);
    ALL.put("ssh", SshInputs::parts);
    ALL.put("statements", Statements::parts);
    ALL.put("token-files", ProtectionParts::parts);
  }

  private Entries() {}

  private static Map<String, Entry> edwards() throws Exception {
    Map<String, Entry> parts = new HashMap<>(EdwardsFiles.parts());
    parts.putAll(FrostValues.parts());
    return parts;
  }

  private static Map<String, Entry> linkSuites() throws Exception {
    Map<String, Entry> parts = new HashMap<>(SuiteParts.parts());
    parts.putAll(LayerParts.parts());
    parts.putAll(JoseParts.parts());
    parts.putAll(DeliveryParts.parts());
    parts.putAll(MirrorParts.parts());
    parts.put("broadcast-file", BroadcastParts.line());
    return parts;
  }

  private static void single(String name, Supplier<Entry> entry) {
    ALL.put(name, () -> Map.of(name, entry.get()));
  }

  /** Prints the names. */
  public static void main(String[] args) {
    System.out.println(String.join(" ", names()));
  }

  static Set<String> names() {
    return ALL.keySet();
  }

  /**
   * Returns the parts of an entry by name; for {@code ENTRY/PART}, only that part.
   *
   * @throws IllegalArgumentException if there is no such entry
   */
  static SortedMap<String, Entry> named(String name) {
    String[] path = name.split("/", 2);
    if (path.length == 2) {
      SortedMap<String, Entry> all = named(path[0]);
      if (!all.containsKey(path[1])) {
        throw new IllegalArgumentException("no part '" + path[1] + "' among " + all.keySet());
      }
      all.keySet().retainAll(Set.of(path[1]));
      return all;
    }
    Callable<Map<String, ? extends Entry>> parts = ALL.get(name);
    if (parts == null) {
      throw new IllegalArgumentException("no entry '" + name + "' among " + names());
    }
    try {
      return new TreeMap<>(parts.call());
    } catch (Exception e) {
      throw new IllegalStateException("the samples of " + name + " cannot be made", e);
    }
  }
}
