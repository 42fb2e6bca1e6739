package io.countersign.service.internal.logon;

import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.Section;
import io.countersign.deploy.web.internal.PemIdentity;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** The block {@code service.logon} of {@code node.conf}. A module is on if its block is there. */
public final class LogonConfig {
  private final Optional<Path> usersFile;
  private final Map<String, PasswordModule> modules = new HashMap<>();
  private final Map<String, String> entries = new TreeMap<>();
  private final Optional<CertificateModule> certificates;

  private LogonConfig(Section logon, ProblemList problems) {
    usersFile = block(logon, "local", problems, LogonConfig::local);

    block(logon, "ldap", problems, LdapSettings::read)
        .ifPresent(settings -> {
          modules.put("ldap", new LdapModule(settings));
          entries.put("ldap", settings.entry());
        });
    block(logon, "radius", problems, RadiusSettings::read)
        .ifPresent(settings -> {
          modules.put("radius", new RadiusModule(settings));
          entries.put("radius", settings.entry());
        });
    certificates = block(logon, "cert", problems, LogonConfig::cert);
    certificates.ifPresent(module -> entries.put("cert", module.entry()));
  }

  public static LogonConfig read(Section logon, ProblemList problems) {
    return new LogonConfig(logon, problems);
  }

  public Optional<Path> usersFile() {
    return usersFile;
  }

  /** Returns each module's entry for the policy, by prefix. Local users have their own. */
  Map<String, String> entries() {
    return entries;
  }

  /** Returns a module that asks a server. */
  Optional<PasswordModule> module(String prefix) {
    return Optional.ofNullable(modules.get(prefix));
  }

  Optional<CertificateModule> certificates() {
    return certificates;
  }

  private static <T> Optional<T> block(
      Section logon, String key, ProblemList problems, BiFunction<Section, ProblemList, T> reader) {
    if (!logon.has(key)) {
      return Optional.empty();
    }
    Section block = logon.object(key);
    T settings = reader.apply(block, problems);
    block.close();
    return Optional.of(settings);
  }

  private static Path local(Section local, ProblemList problems) {
    Path file = local.path("users-file");
    if (Files.exists(file)) {
      problems.secret("users-file", file);
    }
    return file;
  }

  private static CertificateModule cert(Section cert, ProblemList problems) {
    Optional<Path> crls = Optional.empty();
    if (!cert.has("crl-file")) {
      problems.add(
          "service.logon.cert needs crl-file: name a file with the CAs' revocation lists, or write"
              + " 'crl-file = none' to admit revoked certificates too");
    } else if (!cert.text("crl-file").equals("none")) {
      crls = Optional.of(cert.path("crl-file"));
    }
    crls.ifPresent(file -> problems.trusted("crl-file", file));
    return new CertificateModule(authorities(cert, problems), crls);
  }

  static List<X509Certificate> authorities(Section block, ProblemList problems) {
    Path file = block.path("ca-file");
    try {
      return problems.trusted("ca-file", file) ? PemIdentity.certificates(file) : List.of();
    } catch (IOException e) {
      problems.add("ca-file: " + Causes.of(e));
      return List.of();
    }
  }

  static Path secret(Section block, String key, ProblemList problems) {
    Path file = block.path(key);
    problems.secret(key, file);
    return file;
  }

  static Duration timeout(Section block) {
    return block.duration(
        "timeout", Duration.ofSeconds(3), Duration.ofMillis(10), Duration.ofSeconds(30));
  }
}
