package io.countersign.client.ca;

import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.countersign.deploy.config.internal.Hocon;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.time.internal.Durations;
import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import org.bouncycastle.asn1.x509.PolicyInformation;

/**
 * Reads a HOCON file of certificate profiles: {@code version = 1} and a list {@code profiles}.
 * Unlike the readers of {@code node.conf} and of a service's policy, it stops at each profile's
 * first problem, because a profile's settings depend on each other.
 */
final class ProfileFile {
  private static final List<String> SETTINGS =
      List.of(
          "name",
          "usages",
          "key-usages",
          "lifetime",
          "policies",
          "crl-urls",
          "ocsp-urls",
          "issuer-urls",
          "ca",
          "path-length",
          "permit-dns",
          "permit-ip");

  private ProfileFile() {}

  /**
   * @throws IllegalArgumentException with the first problem of each profile
   */
  static List<CertificateProfile> read(Path file) throws IOException {
    file.getFileSystem().provider().checkAccess(file, AccessMode.READ);
    if (Files.isDirectory(file)) {
      throw new IllegalArgumentException(file + " is a directory: name a file of profiles");
    }
    List<String> problems = new ArrayList<>();
    ConfigObject root = Hocon.parse(file, problems::add).root();
    List<CertificateProfile> profiles = new ArrayList<>();
    for (ConfigValue entry :
        problems.isEmpty() ? entries(root, problems) : List.<ConfigValue>of()) {
      try {
        CertificateProfile profile = profile(entry);
        require(
            profiles.stream().noneMatch(other -> other.name().equals(profile.name())),
            "another is named " + profile.name() + " too: rename one");
        profiles.add(profile);
      } catch (IllegalArgumentException e) {
        problems.add(
            "the profile at line %d: %s".formatted(entry.origin().lineNumber(), e.getMessage()));
      }
    }
    require(
        problems.isEmpty(),
        "the profiles in %s cannot be used:\n  - %s"
            .formatted(file, String.join("\n  - ", problems)));
    return profiles;
  }

  private static List<ConfigValue> entries(ConfigObject root, List<String> problems) {
    try {
      require(text(root, "version").isPresent(), "it has no version: begin it with version = 1");
      require(
          text(root, "version").equals(Optional.of("1")),
          "this program reads version 1 only: correct the version, or upgrade");
      requireKnown(root, List.of("version", "profiles"));
      require(
          root.get("profiles") instanceof ConfigList list && !list.isEmpty(),
          "it needs a list such as profiles = [ { name = peer, usages = [ clientAuth ] } ]");
      return values(root, "profiles");
    } catch (IllegalArgumentException e) {
      problems.add(String.valueOf(e.getMessage()));
      return List.of();
    }
  }

  private static CertificateProfile profile(ConfigValue entry) {
    if (!(entry instanceof ConfigObject block)) {
      throw new IllegalArgumentException("it must be a block { name = ..., usages = [ ... ] }");
    }
    requireKnown(block, SETTINGS);
    String name = text(block, "name").orElse("");
    require(
        Name.isValid(name),
        "its name must be 1 to 32 of a-z, 0-9 and '-', got '" + Name.printable(name) + "'");
    String flag = text(block, "ca").orElse("false");
    require(flag.matches("true|yes|on|false|no|off"), "ca must be true or false");
    boolean ca = flag.matches("true|yes|on");
    require(
        ca || !(block.containsKey("path-length") || block.containsKey("permit-dns")),
        "path-length and permit-dns are for a CA: add ca = true, or remove them");
    Usages usages = Usages.parse(texts(block, "usages"), texts(block, "key-usages"), ca);
    List<String> domains = new ArrayList<>(texts(block, "permit-dns"));
    texts(block, "permit-ip").forEach(range -> domains.add(PermittedNames.IP + range));
    var _ = PermittedNames.of(domains);
    return new CertificateProfile(
        name,
        usages,
        new Policies(values(block, "policies").stream().map(ProfileFile::policy).toList()),
        new CertificateOptions(
            ca ? Profile.INTERMEDIATE : usages.kind(),
            text(block, "lifetime").map(ProfileFile::lifetime),
            text(block, "path-length").map(ProfileFile::pathLength).orElse(OptionalInt.empty()),
            domains,
            urls(block, "crl-urls"),
            urls(block, "ocsp-urls"),
            urls(block, "issuer-urls")));
  }

  private static PolicyInformation policy(ConfigValue value) {
    if (value instanceof ConfigObject block) {
      requireKnown(block, List.of("id", "cps"));
      return Policies.policy(text(block, "id").orElse(""), text(block, "cps"));
    }
    return Policies.policy(text(value, "a policy"), Optional.empty());
  }

  private static Duration lifetime(String text) {
    // HOCON takes a bare number as milliseconds, and --days as days. In many places 1.095 is 1095.
    require(
        !text.matches("[^a-zA-Z]*|.*\\..*"),
        "lifetime needs a whole number and a unit, such as 90 days, got '%s'"
            .formatted(Name.printable(text)));
    Duration lifetime = Durations.parse(text, ChronoUnit.DAYS);
    Certificates.requireLifetime(lifetime);
    return lifetime;
  }

  private static OptionalInt pathLength(String text) {
    require(text.matches("[0-9]{1,3}"), "path-length must be a whole number from 0 to 999");
    return OptionalInt.of(Integer.parseInt(text));
  }

  private static List<String> urls(ConfigObject block, String key) {
    List<String> urls = texts(block, key);
    urls.forEach(Certificates::location);
    return urls;
  }

  private static List<String> texts(ConfigObject block, String key) {
    return values(block, key).stream().map(value -> text(value, "an entry of " + key)).toList();
  }

  /** A single value stands for a list of one. */
  private static List<ConfigValue> values(ConfigObject block, String key) {
    ConfigValue value = block.get(key);
    if (value == null) {
      return List.of();
    }
    return value instanceof ConfigList list ? List.copyOf(list) : List.of(value);
  }

  private static Optional<String> text(ConfigObject block, String key) {
    return Optional.ofNullable(block.get(key)).map(value -> text(value, key));
  }

  /** A number keeps its digits as written, so 2.10 stays another identifier than 2.1. */
  private static String text(ConfigValue value, String what) {
    require(
        !(value instanceof ConfigObject || value instanceof ConfigList)
            && value.valueType() != ConfigValueType.NULL,
        what + " must be a single value, not a list, a block or null");
    return value.atKey("value").getString("value").strip();
  }

  private static void requireKnown(ConfigObject block, List<String> settings) {
    for (String key : new TreeSet<>(block.keySet())) {
      require(
          settings.contains(key),
          "'%s' is not a setting: remove it, or use one of %s"
              .formatted(Name.printable(key), String.join(", ", settings)));
    }
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(problem);
    }
  }
}
