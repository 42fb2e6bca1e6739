package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the {@code keys} entries of a ring file: the keys to deal, and who may approve for them.
 */
final class KeyFields {

  private final int version;
  private final List<String> devices;
  private final ProblemList problems;
  private final AgentRights rights = new AgentRights();

  /**
   * @param version the file's format version
   * @param devices the default share holders, for a key that lists none
   */
  KeyFields(int version, List<String> devices, ProblemList problems) {
    this.version = version;
    this.devices = devices;
    this.problems = problems;
  }

  PlanKey read(HoconFields fields) {
    String name = fields.text("name");
    Purposes purposes = purposes(name, fields);
    KeyType type = type(name, fields);
    int bits =
        switch (type) {
          case RSA -> fields.number("bits");
          case ED25519 -> fields.has("bits") ? fields.number("bits") : KeyType.ED25519_BITS;
        };
    int threshold = fields.number("threshold");
    List<String> modes =
        fields.has("modes") ? fields.texts("modes") : List.of(SigningMode.PARALLEL.label());
    String family =
        switch (type) {
          case RSA -> fields.has("family") ? fields.text("family") : "";
          case ED25519 -> Family.FROST.label();
        };
    List<String> allowed =
        fields.has("algorithms") ? fields.texts("algorithms") : type.algorithmLabels();
    List<String> holders = fields.has("devices") ? fields.texts("devices") : devices;
    int quorum = fields.number("quorum");
    if (fields.has("agents")) {
      rights.name(name, fields.texts("agents"));
    }
    boolean document = purposes.contains(Purposes.DOCUMENT);
    boolean digestOnly = fields.flag("digest-only", document);
    if (digestOnly && !document && version > 1) {
      problem(name, "digest-only is for the purpose document; a typed purpose needs the content");
    }
    PlanKey.Existing existing =
        new PlanKey.Existing(path(fields, "import"), path(fields, "import-passphrase-file"));
    String lead = fields.has("lead") ? fields.text("lead") : "";
    Map<String, Integer> quorums = new LinkedHashMap<>();
    holders.forEach(device -> quorums.put(device, quorum));
    if (fields.has("quorums")) {
      HoconFields own = fields.object("quorums");
      own.names().forEach(device -> quorums.put(device, own.number(device)));
      own.close();
    }
    fields.close();
    Map<String, List<String>> algorithms = new LinkedHashMap<>();
    modes.forEach(mode -> algorithms.put(mode, allowed));
    return new PlanKey(
        name,
        purposes.field(),
        bits,
        threshold,
        algorithms,
        family,
        holders,
        quorums,
        digestOnly,
        lead,
        existing);
  }

  private KeyType type(String key, HoconFields fields) {
    try {
      return fields.has("type") ? KeyType.parse(fields.text("type")) : KeyType.RSA;
    } catch (IllegalArgumentException e) {
      problem(key, String.valueOf(e.getMessage()));
      return KeyType.RSA;
    }
  }

  private Purposes purposes(String key, HoconFields fields) {
    List<String> typed = new ArrayList<>();
    boolean list = fields.has("purposes");
    if (list) {
      typed.addAll(fields.texts("purposes"));
    }
    if (!list || fields.has("purpose")) {
      typed.add(fields.text("purpose"));
    }
    if (list && fields.has("purpose")) {
      problem(key, "it has both purpose and purposes: keep one");
    }
    try {
      Purposes purposes = Purposes.of(typed);
      if (version < 2 && (list || purposes.names().size() > 1)) {
        problem(key, "a list of purposes needs 'version = 2' at the top of the file");
      }
      if (purposes.contains(Purposes.ADMIN) && !key.equals(RingRecord.SWA)) {
        problem(key, "only the key swa can have the purpose admin");
      }
      return purposes;
    } catch (IllegalArgumentException e) {
      problem(key, String.valueOf(e.getMessage()));
      return Purposes.ofField(Purposes.DOCUMENT);
    }
  }

  private void problem(String key, String text) {
    problems.add("key " + Name.printable(key) + ": " + text);
  }

  /**
   * Returns an absolute path, since the lead device may run in another directory. Empty if the key
   * is absent.
   */
  private static String path(HoconFields fields, String key) {
    return fields.has(key) ? fields.path(key).toString() : "";
  }

  /** Returns the agents, each with those of the given keys that they may approve for. */
  List<Plan.Agent> entitled(List<Plan.Agent> agents, List<PlanKey> keys) {
    return rights.of(agents, keys, problems);
  }

  /** Returns true if any key has an {@code agents} list. */
  boolean namesAgents() {
    return rights.isNamed();
  }
}
