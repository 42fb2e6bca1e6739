package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.Site;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.record.SafeDefaults;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the {@code sites} of a ring file, and supplies the defaults that such a file has. */
final class SiteFields {
  private static final int BITS = 3072;
  private static final int QUORUM = 2;

  /** Outlasts a route's failover between data centres. Lost datagrams hardly count against it. */
  private static final String DISARM_AFTER = "1 minute";

  /** HOCON's spellings of true. */
  private static final Set<String> TRUE = Set.of("true", "yes", "on");

  private SiteFields() {}

  /** Returns the valid sites. The first has the coordinator, unless the file places any itself. */
  static List<Site> read(HoconFields file, ProblemList problems) {
    List<HoconFields> entries = file.oneOrMore("sites");
    boolean placed =
        file.has("coordinators")
            || entries.stream()
                .anyMatch(one -> TRUE.contains(one.peek("coordinator").orElse(false).toString()));
    List<Site> sites = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (HoconFields entry : entries) {
      int before = problems.count();
      String name = entry.text("name");
      List<String> hosts = entry.texts("hosts");
      Optional<Integer> port =
          entry.has("port") ? Optional.of(entry.number("port")) : Optional.empty();
      boolean coordinator = entry.flag("coordinator", !placed);
      placed |= coordinator;
      boolean approvers = entry.flag("approvers", false);
      if (problems.count() == before) {
        Site.problems(name, hosts, port, approvers).forEach(problems::add);
        if (!names.add(name)) {
          problems.add("site " + Name.printable(name) + " is listed twice: rename one");
        }
      }
      if (problems.count() == before) {
        sites.add(new Site(name, hosts, port, coordinator, approvers));
      }
      entry.close();
    }
    clashes(sites).forEach(problems::add);
    if (entries.size() == 1 && !file.has("devices")) {
      problems.add("one site cannot share a key: give at least two, or three to survive a loss");
    }
    return sites;
  }

  private static Set<String> clashes(List<Site> sites) {
    Map<String, String> users = new HashMap<>();
    Set<String> clashes = new LinkedHashSet<>();
    for (Site site : sites) {
      for (String address : site.addresses()) {
        String other = users.putIfAbsent(address, site.name());
        if (other != null) {
          clashes.add(
              "sites %s and %s use the same ports of one host: give each its own host, or ports that are at least %d apart"
                  .formatted(other, site.name(), sites.stream().anyMatch(Site::approvers) ? 7 : 5));
        }
      }
    }
    return clashes;
  }

  /** Returns the file with a default for all but its name, version and people. */
  static HoconFields withDefaults(HoconFields file, List<Site> sites, boolean linksOperator) {
    String person = linksOperator ? opener(file) : "";
    return file.withDefaults(
        Map.of(
            "lead", sites.isEmpty() ? "" : sites.get(0).name(),
            "devices", List.of(),
            "coordinators", List.of(),
            "requesters",
                List.of(
                    person.isEmpty()
                        ? Map.of("name", SafeDefaults.OPERATOR)
                        : Map.of("name", SafeDefaults.OPERATOR, "person", person)),
            "heartbeat", Map.of("sources", List.of(), "disarm-after", DISARM_AFTER),
            "keys", List.of(Map.of("name", "main"))));
  }

  /** Returns the person who opens the ceremony, or nobody if the others are no quorum. */
  private static String opener(HoconFields file) {
    return !(file.peek("administrator").orElse("") instanceof Map<?, ?> other
                && other.containsKey("enrolment"))
            && file.peek("people").orElse("") instanceof List<?> people
            && people.size() > QUORUM
            && people.get(0) instanceof Map<?, ?> first
            && first.get("name") instanceof String name
        ? name
        : "";
  }

  /** Returns the file's keys with their defaults, after the admin key if the file lacks it. */
  static List<HoconFields> keys(HoconFields file, int devices) {
    List<HoconFields> keys = new ArrayList<>(file.objects("keys"));
    if (keys.stream().noneMatch(SiteFields::isAdminKey)) {
      keys.add(0, file.another(Map.of("name", RingRecord.SWA)));
    }
    return keys.stream().map(key -> key.withDefaults(keyDefaults(key, devices))).toList();
  }

  private static boolean isAdminKey(HoconFields key) {
    return key.peek("name").equals(Optional.of(RingRecord.SWA));
  }

  private static Map<String, Object> keyDefaults(HoconFields key, int devices) {
    int holders = key.peek("devices").orElse("") instanceof List<?> own ? own.size() : devices;
    Map<String, Object> defaults = new HashMap<>();
    defaults.put("threshold", holders / 2 + 1);
    defaults.put("quorum", QUORUM);
    if (!key.has("purposes")) {
      defaults.put("purpose", isAdminKey(key) ? Purposes.ADMIN : Purposes.DOCUMENT);
    }
    if (!key.peek("type").orElse("").toString().equalsIgnoreCase(KeyType.ED25519.name())) {
      defaults.put("bits", BITS);
    }
    return defaults;
  }
}
