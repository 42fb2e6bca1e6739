package io.countersign.acme.internal;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.ChangeSettings;
import io.countersign.admin.internal.changes.KeyDealing;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.key.KeyAddition;
import io.countersign.admin.internal.changes.key.KeyChoices;
import io.countersign.admin.internal.changes.policy.LimitChange;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.client.ca.CaOperation;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.CertificateOptions;
import io.countersign.client.ca.Profile;
import io.countersign.deploy.config.ValidatorFile;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.publisher.internal.CaPublisher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** The root and the ACME key of {@code up --acme}. Each step that is done already is skipped. */
public record TrialCa(RingHome here, Duration timeout) {
  /** The name of the issuing key. */
  public static final String KEY = "acme";

  private static final String ROOT = "acme-root";
  private static final List<String> PERMITTED =
      List.of("dns:localhost", "dns:test", "url:http://localhost:5280");
  private static final Map<Bound, String> BOUNDS =
      Map.of(
          Bound.ACME,
          "server",
          Bound.MAX_LIFETIME,
          "90d",
          Bound.MAX_CRL_VALIDITY,
          "30d",
          Bound.MAX_OCSP_VALIDITY,
          "7d",
          Bound.MAX_PATH_LENGTH,
          Bound.NO_CA_TEXT);
  private static final String VALIDATOR =
"""
# Lets this node validate ACME challenges: see docs/sign/acme.md.
version = 1
networks = ["127.0.0.0/8"]
http-port = 5002
tls-port = 5443
# Needed for dns-01, and for names that are not under localhost.
# resolver = "127.0.0.1:8053"
""";

  /** Returns the result of the last change of the ring. */
  public ChangeResult create() throws IOException, InterruptedException {
    RingFolder folder = here.existing();
    ChangeResult result;
    try (RingUpdater updater =
        RingUpdater.open(folder, ChangeSettings.waiting(timeout), here.listener())) {
      Ring ring = updater.ring();
      List<String> approvers =
          ring.inForce(Role.DEVICE).stream()
              .flatMap(device -> ring.agentsOf(device.name(), RingRecord.SWA).stream())
              .filter(agent -> !ring.revokes(agent))
              .map(Ring.Agent::name)
              .toList();
      if (approvers.stream().anyMatch(name -> ring.policy().kind(name) != AgentKind.MACHINE)) {
        throw new AdminException(
            Reason.LOCAL,
            "--acme is for a trial ring whose machines approve: for this ring, follow docs/sign/acme.md");
      }
      updater.requireVersion(Feature.URL_AND_UPN_RULES.version());
      for (String key : List.of(ROOT, KEY)) {
        if (updater.ring().key(key).isEmpty()) {
          ChangeResult added =
              new KeyAddition(KeyChoices.UNATTENDED)
                  .add(
                      KeyDealing.of(
                          updater,
                          here.home(),
                          key,
                          KeyType.RSA,
                          Purposes.ofField(key.equals(KEY) ? "x509,crl,ocsp" : "x509,crl"),
                          approvers),
                      updater,
                      transcript -> {});
          if (!added.isDone()) {
            return added;
          }
        }
      }
      result = updater.apply(TrialCa::limits, "key " + KEY + " is an ACME key");
    }
    for (String name : folder.nodeNames()) {
      Path file = folder.node(name).path().resolve(ValidatorFile.NAME);
      if (folder.node(name).role().equals(Optional.of(Role.AGENTS)) && Files.notExists(file)) {
        PrivateFiles.create(file, VALIDATOR);
      }
    }
    if (result.isDone()) {
      certify(folder.clientConfig());
    }
    return result;
  }

  private static RingChange limits(Ring ring) {
    return AcmeTerms.of(ring, KEY).isPresent()
        ? RingChange.of(ring)
        : LimitChange.of(PERMITTED, List.of(), BOUNDS, List.of())
            .of(ring, KEY)
            .policy(policy ->
                policy.limits(ROOT).isEmpty()
                    ? policy.with(new AccessPolicy.Limits(ROOT, PERMITTED, List.of(), Map.of()))
                    : policy);
  }

  private void certify(Path client) throws IOException, InterruptedException {
    try (CertificateAuthority root = CertificateAuthority.open(client, ROOT);
        CertificateAuthority issuing = CertificateAuthority.open(client, KEY)) {
      if (!isCa(root)) {
        run(root.init("CN=Countersign Trial Root", Duration.ofDays(3650), OptionalInt.of(1)));
      }
      if (!isCa(issuing)) {
        run(
            root.issue(
                root.requestFor(KEY).withSubject("CN=Countersign Trial ACME CA"),
                CertificateOptions.of(Profile.INTERMEDIATE)));
      }
      DurableFiles.replace(
          rootFile(), Resources.chain(CaPublisher.der(root.chain().get(0)), List.of()));
    }
  }

  private static boolean isCa(CertificateAuthority ca) throws InterruptedException {
    try {
      return !ca.chain().isEmpty();
    } catch (IllegalArgumentException notYet) {
      return false;
    }
  }

  private void run(CaOperation<?> operation) throws IOException, InterruptedException {
    if (operation.run(timeout).value().isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          "a certificate of the trial CA was not signed: see 'countersign status', then repeat this command");
    }
  }

  private Path rootFile() {
    return here.folder().path().resolve(ROOT + ".pem");
  }

  /** Returns the lines that tell the user what to try. */
  public List<String> introduction() {
    return List.of(
        "the trial CA certifies names under localhost and test; its root certificate is "
            + rootFile(),
        "Next, each in a terminal of its own (docs/sign/acme.md):",
        "  countersign serve ca --ring " + here.ring(),
        "  countersign serve acme --ring " + here.ring());
  }
}
