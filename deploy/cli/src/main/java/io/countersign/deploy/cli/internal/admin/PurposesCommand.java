package io.countersign.deploy.cli.internal.admin;

import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.change.Signatures;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.KeyRevision;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.LimitTerms;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign admin purposes}: has a key sign its own {@link KeyRevision}, then has the
 * admin key sign a configuration record that contains it.
 */
@Command(
    name = "purposes",
    description = {
      "Change what a key may sign.",
      "The public key and the shares stay the same. The key's own approvers must agree"
          + " first, then those of the admin key. See docs/keys.md.",
      "Example: countersign admin purposes ca x509 crl",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
final class PurposesCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions admin = new ChangeOptions();

  @Parameters(
      index = "0",
      paramLabel = "KEY",
      description = "The key to change. The admin key (swa) cannot be changed.")
  private String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "PURPOSE",
      description = "document, x509, crl, ocsp, csr, cms, jws or timestamp.")
  private List<String> typed = List.of();

  @Option(
      names = "--digest-only",
      paramLabel = "true|false",
      arity = "1",
      defaultValue = "true",
      description =
          "With false, a document key signs only content that its devices inspect, at most 1 MiB"
              + " (default: true).")
  private boolean digestOnly = true;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Purposes purposes = purposes();
    try (RingUpdater updater = admin.open(options)) {
      Session session = updater.session();
      Ring.KeySet key = session.key(name);
      KeyRevision revision = revision(key, purposes);
      String done = "key " + name + " is for " + describe(revision.record());
      if (!revision.changesKey()) {
        return options.report(updater.apply(RingChange::of, done));
      }
      requireFitsLimits(updater.ring().policy().limits(name), purposes);
      updater.requireVersion(2, "it changes a key's purposes");
      updater.confirm(
          List.of(
              "Key %s is for %s. It will be for %s."
                  .formatted(name, describe(key.record()), describe(revision.record())),
              "Open requests that it no longer allows will be refused."));
      Signatures signatures = updater.signatures();
      try {
        Octets signature =
            signatures.obtain(
                signatures.agreement(
                    name, revision.title(), revision.unsigned().octets(), revision.algorithm()));
        return options.report(
            updater.apply(ring -> RingChange.of(ring).reviseKey(revision, signature), done));
      } catch (Signatures.Unsigned e) {
        return options.report(updater.result(e));
      }
    }
  }

  private Purposes purposes() {
    try {
      return Purposes.of(typed);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.LOCAL, String.valueOf(e.getMessage()));
    }
  }

  /** Refuses before the key's approvers are asked what the record would be refused for. */
  private static void requireFitsLimits(AccessPolicy.Limits limits, Purposes purposes) {
    if (!limits.isEmpty()) {
      LimitTerms.problem(limits, purposes.names())
          .ifPresent(
              problem -> {
                throw new CommandFailure(ExitCode.REFUSED, problem);
              });
    }
  }

  private KeyRevision revision(Ring.KeySet key, Purposes purposes) {
    try {
      return KeyRevision.of(key, purposes, digestOnly);
    } catch (EvidenceException e) {
      throw new CommandFailure(ExitCode.REFUSED, String.valueOf(e.getMessage()));
    }
  }

  private static String describe(KeyRecord key) {
    if (!key.purposes().contains(Purposes.DOCUMENT)) {
      return key.purposes().toString();
    }
    return key.purposes()
        + (key.signsAnything()
            ? " (any bytes, so also certificates and tokens)"
            : " (restricted to content that its devices inspect)");
  }
}
