package io.countersign.acme.internal;

import io.countersign.acme.internal.setup.CaCertificates;
import io.countersign.acme.internal.setup.TrialValidators;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.ChangeSettings;
import io.countersign.admin.internal.changes.KeyDealing;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.key.KeyAddition;
import io.countersign.admin.internal.changes.key.KeyChoices;
import io.countersign.admin.internal.changes.policy.LimitChange;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.hosts.RingHome;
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
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The root and the ACME key of {@code up --acme}. Each step that is done already is skipped. */
public record TrialCa(RingHome here) {
  /** The name of the issuing key. */
  public static final String KEY = "acme";

  private static final String ROOT = "acme-root";
  private static final List<String> NAMES = List.of("dns:localhost", "dns:test");
  private static final List<String> PERMITTED =
      Stream.concat(NAMES.stream(), Stream.of("url:http://localhost:5280")).toList();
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

  /**
   * Returns the result of the first step that is unfinished, or else of the last.
   *
   * @param timeout how long each step waits for its approvals
   */
  public ChangeResult create(Duration timeout) throws IOException, InterruptedException {
    RingFolder folder = here.existing();
    try (RingUpdater updater =
        RingUpdater.open(folder, ChangeSettings.waiting(timeout), here.listener())) {
      Ring ring = updater.ring();
      List<String> approvers =
          ring.inForce(Role.DEVICE).stream()
              .flatMap(device -> ring.agentsOf(device.name(), RingRecord.SWA).stream())
              .filter(agent -> !ring.revokes(agent))
              .map(Ring.Agent::name)
              .distinct()
              .toList();
      boolean hasPeople =
          approvers.stream().anyMatch(name -> ring.policy().kind(name) != AgentKind.MACHINE);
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
      TrialValidators validators = new TrialValidators(here);
      if (hasPeople) {
        ChangeResult added = validators.addNodes(updater);
        if (!added.isDone()) {
          return added;
        }
      }
      RingChange change = limits(updater.ring(), hasPeople);
      if (hasPeople) {
        validators.addMachines(change, updater.ring());
      }
      CaCertificates certificates =
          new CaCertificates(
              ROOT,
              "Countersign Trial",
              OutputFile.of(rootFile().toString(), OutputFile.Existing.forced(true), List.of()));
      updater.whenActive(() -> {
        validators.configureAll();
        certificates.obtain(updater);
      });
      return updater.apply(now -> change, "key " + KEY + " is an ACME key");
    }
  }

  /** Where people would have to approve each CRL of the root, it names no address for one. */
  private static RingChange limits(Ring ring, boolean hasPeople) {
    List<String> ofRoot = hasPeople ? NAMES : PERMITTED;
    return AcmeTerms.of(ring, KEY).isPresent()
        ? RingChange.of(ring)
        : LimitChange.of(PERMITTED, List.of(), BOUNDS, List.of())
            .of(ring, KEY)
            .policy(policy ->
                policy.limits(ROOT).isEmpty()
                    ? policy.with(new AccessPolicy.Limits(ROOT, ofRoot, List.of(), Map.of()))
                    : policy);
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
