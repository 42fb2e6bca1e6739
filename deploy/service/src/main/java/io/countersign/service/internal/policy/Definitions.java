package io.countersign.service.internal.policy;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The groups, data types and labels of a policy, to which its rules and roles refer by name. */
final class Definitions {
  private static final Duration USUAL_CACHE = Duration.ofMinutes(5);
  private static final Duration LONGEST_CACHE = Duration.ofHours(24);
  private static final Duration LONGEST_ROTATION = Duration.ofDays(3650);
  private static final String GROUP = "group:";
  private static final List<String> MODULES =
      List.of("local", "ldap", "radius", "cert", "ring", "oidc");

  /** The form to which logon folds the names of users and groups. */
  private static final Pattern USER = Pattern.compile("[a-z0-9][a-z0-9._@-]{0,63}");

  /** Bounds the memory that groups take once they are expanded in rules. */
  private static final int MOST_MEMBERSHIPS = 1_000_000;

  private static final Pattern PAYMENT_MECHANISM =
      Pattern.compile("(?i).*(pin|cvv|cvc|pvv|dukpt|emv|iso-?9564|tr-?31).*");

  private final Map<String, Callers> groups = new TreeMap<>();
  private final Map<String, DataType> types = new TreeMap<>();
  private final Map<String, Label> labels = new TreeMap<>();

  /** Includes labels with errors, which are not reported again where they are used. */
  private final List<String> labelNames;

  private final List<String> workloads;
  private long memberships;

  Definitions(Block file) {
    workloads = file.block("workloads").names();
    Block groupBlock = file.block("groups");
    for (String name : groupBlock.names()) {
      groups.put(name, callers(groupBlock, name, groupBlock.texts(name), Map.of()));
    }
    Block typeBlock = file.block("types");
    typeBlock.names().forEach(name -> types.put(name, readType(name, typeBlock.block(name))));
    Block labelBlock = file.block("labels");
    labelNames = labelBlock.names();
    for (String name : labelNames) {
      readLabel(name, labelBlock.block(name)).ifPresent(label -> labels.put(name, label));
    }
  }

  Map<String, Label> labels() {
    return labels;
  }

  Optional<Label> label(Block block, String key, String name) {
    if (!labels.containsKey(name) && !labelNames.contains(name)) {
      block.unknown(key, "label", name, labelNames);
    }
    return Optional.ofNullable(labels.get(name));
  }

  Optional<DataType> type(Block block, String name) {
    if (!types.containsKey(name)) {
      block.unknown("type", "type", name, types.keySet());
    }
    return Optional.ofNullable(types.get(name));
  }

  /** Resolves callers, their modules' groups, and groups of this policy. */
  Callers callers(Block block, String key, List<String> members) {
    return callers(block, key, members, groups);
  }

  private Callers callers(
      Block block, String key, List<String> members, Map<String, Callers> defined) {
    Set<String> names = new HashSet<>();
    Set<String> reported = new HashSet<>();
    for (String member : members) {
      Callers group = defined.get(member);
      if (group != null) {
        memberships += group.names().size() + group.groups().size();
        if (memberships > MOST_MEMBERSHIPS) {
          block.problem(key, "the groups are too large: keep their members in LDAP");
          break;
        }
        names.addAll(group.names());
        reported.addAll(group.groups());
      } else if (!member.contains(":") && !defined.isEmpty()) {
        block.unknown(key, "group", member, defined.keySet());
      } else if (member.startsWith(GROUP + Workload.PREFIX)) {
        block.problem(key, "a workload has no groups: name it as \"oidc:NAME\"");
      } else if (member.startsWith(GROUP)) {
        reported.add(prefixed(block, key, member.substring(GROUP.length())));
      } else {
        names.add(prefixed(block, key, member));
      }
    }
    return new Callers(names, reported);
  }

  private String prefixed(Block block, String key, String member) {
    int colon = member.indexOf(':');
    String name = member.substring(colon + 1);
    if (colon < 0) {
      block.problem(
          key, Words.quoted(member) + " needs the prefix of a logon module, as in \"local:NAME\"");
    } else if (!MODULES.contains(member.substring(0, colon))) {
      block.unknown(key, "prefix", member.substring(0, colon), MODULES);
    } else if (member.startsWith(Workload.PREFIX) && !workloads.contains(name)) {
      block.unknown(key, "workload", name, workloads);
    } else if (!USER.matcher(name).matches()) {
      block.problem(
          key,
          Words.quoted(member)
              + " must be one exact name, in lower case: 1 to 64 of a-z, 0-9 and . _ @ -");
    }
    return member;
  }

  private static DataType readType(String name, Block block) {
    DataType.Form form =
        block
            .text("form")
            .flatMap(word -> block.constant("form", word, DataType.Form.values()))
            .orElse(DataType.Form.BYTES);
    long least = block.size("min-size").orElse(0L);
    long most = block.size("max-size").orElse((long) DataType.MAX_CHECKED_SIZE);
    if (least > most) {
      block.problem("min-size", "min-size is larger than max-size, which is " + most);
    }
    if (form != DataType.Form.BYTES && most > DataType.MAX_CHECKED_SIZE) {
      block.problem("max-size", "a form is checked up to 1 MiB: lower max-size, or remove form");
    }
    block.close();
    return new DataType(name, form, least, most);
  }

  private static Optional<Label> readLabel(String name, Block block) {
    block.require("mechanism");
    Optional<Mechanism> current =
        block.text("mechanism").flatMap(word -> mechanism(block, "mechanism", word));
    Set<Mechanism> former = new HashSet<>();
    for (String word : block.texts("former-mechanisms")) {
      mechanism(block, "former-mechanisms", word).ifPresent(former::add);
    }
    if (current.isPresent() && former.stream().anyMatch(m -> m.kind() != current.get().kind())) {
      block.problem(
          "former-mechanisms",
          "all mechanisms of " + name + " must be for " + current.get().kind() + ": add a label");
    }
    Duration cache = block.duration("cache", USUAL_CACHE, LONGEST_CACHE);
    boolean exportable = block.flag("exportable", false);
    boolean importable = block.flag("importable", false);
    int minVersion = minVersion(block);
    Duration rotateAfter = rotateAfter(block, current, importable);
    RetiredRoots retiredRoots = retiredRoots(block, current);
    block.close();
    return current.map(one ->
        new Label(
            name,
            one,
            former,
            cache,
            exportable,
            importable,
            minVersion,
            rotateAfter,
            retiredRoots));
  }

  private static RetiredRoots retiredRoots(Block block, Optional<Mechanism> mechanism) {
    String key = "retired-roots";
    RetiredRoots chosen =
        block
            .text(key)
            .flatMap(word -> block.constant(key, word, RetiredRoots.values()))
            .orElse(RetiredRoots.SEEN);
    if (chosen == RetiredRoots.ALL
        && mechanism.filter(one -> one.kind() != Mechanism.Kind.ENCRYPTION).isPresent()) {
      block.problem(
          key,
          key + " = all would accept signatures that a stolen root key made: use seen or none");
    }
    return chosen;
  }

  private static int minVersion(Block block) {
    String text = block.text("min-version").orElse("1");
    if (!text.matches("[1-9][0-9]{0,2}|1000")) {
      block.problem("min-version", "min-version must be a whole number from 1 to 1000");
      return 1;
    }
    return Integer.parseInt(text);
  }

  /** A schedule may only make keys that the ring can derive, since no backup follows it. */
  private static Duration rotateAfter(
      Block block, Optional<Mechanism> mechanism, boolean importable) {
    String key = "rotate-after";
    Duration age = block.duration(key, Duration.ZERO, LONGEST_ROTATION);
    if (age.isZero()) {
      return age;
    }
    if (age.toDays() < 1) {
      block.problem(key, key + " must be at least 1 day, since a label has at most 1000 versions");
    } else if (mechanism
        .filter(one -> one == Mechanism.RS256 || one == Mechanism.PS256)
        .isPresent()) {
      block.problem(key, key + " would make RSA keys that no backup has: remove it, or use ES256");
    } else if (importable) {
      block.problem(key, key + " would replace an imported key: remove it, or importable");
    }
    return age;
  }

  static Optional<Mechanism> mechanism(Block block, String key, String word) {
    Optional<Mechanism> found = Mechanism.named(word);
    if (found.isEmpty() && PAYMENT_MECHANISM.matcher(word).matches()) {
      block.problem(
          key,
          Words.quoted(word)
              + " is a payment mechanism, which the service does not offer: use a payment HSM");
    } else if (found.isEmpty()) {
      block.unknown(key, "mechanism", word, Words.all(Mechanism.values()));
    }
    return found;
  }
}
