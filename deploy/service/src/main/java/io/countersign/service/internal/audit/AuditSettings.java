package io.countersign.service.internal.audit;

import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.Section;
import io.countersign.deploy.web.internal.PemIdentity;
import io.countersign.service.internal.policy.DualControl;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** The block {@code service.audit} of {@code node.conf}. */
public final class AuditSettings {
  /** Keeps the log on this machine only. */
  public static final AuditSettings LOCAL = new AuditSettings(Optional.empty());

  private final Optional<Collector> collector;

  AuditSettings(Optional<Collector> collector) {
    this.collector = collector;
  }

  public static AuditSettings read(Section audit, ProblemList problems) {
    if (!audit.has("syslog")) {
      return LOCAL;
    }
    Section syslog = audit.object("syslog");
    boolean tls = syslog.flag("tls", true);
    if (!tls && (syslog.has("ca-file") || syslog.has("certificate"))) {
      problems.add("audit.syslog has certificates but tls = false: remove one or the other");
    }
    List<X509Certificate> authorities = List.of();
    Optional<KeyStore.PrivateKeyEntry> identity = Optional.empty();
    try {
      if (syslog.has("ca-file")
          && problems.trusted("audit.syslog.ca-file", syslog.path("ca-file"))) {
        authorities = PemIdentity.certificates(syslog.path("ca-file"));
      }
      if (syslog.has("certificate") || syslog.has("key")) {
        Path chain = syslog.path("certificate");
        Path key = syslog.path("key");
        if (problems.readable("audit.syslog.certificate", chain)
            && problems.secret("audit.syslog.key", key)) {
          identity = Optional.of(PemIdentity.read(chain, key));
        }
      }
    } catch (IOException e) {
      problems.add("audit.syslog: " + e.getMessage());
    }
    Collector collector =
        new Collector(syslog.endpoint(), tls, syslog.flag("relp", false), authorities, identity);
    syslog.close();
    return new AuditSettings(Optional.of(collector));
  }

  /** Returns the entry with which a policy approves these settings. */
  public String entry() {
    return collector
        .map(one ->
            DualControl.entry(
                one.address()
                    + (one.relp() ? " relp" : " syslog")
                    + (one.tls() ? " tls" : " plain"),
                one.authorities()))
        .orElse(DualControl.NO_SYSLOG);
  }

  Optional<Collector> collector() {
    return collector;
  }
}
