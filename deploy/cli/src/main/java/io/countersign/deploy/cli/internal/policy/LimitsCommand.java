package io.countersign.deploy.cli.internal.policy;

import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.policy.LimitChange;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.limits.LimitText;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign key limits}: shows, sets or clears the limits of a key. */
@Command(
    name = "limits",
    description = {
      "Show, set or clear the limits on what a key signs.",
      "Every device enforces them, whoever approves. Limits that are not named stay as they are."
          + " Without options, they are shown. See docs/administer/keys.md.",
      "Example: countersign key limits ca --permit dns:example.com --max-lifetime 90d --no-ca",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class LimitsCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();
  @Mixin private FileLimitOptions files = new FileLimitOptions();

  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Option(
      names = "--permit",
      paramLabel = "RULE",
      description =
          "The only names that certificates may have: dns:DOMAIN, email:DOMAIN, email:ADDRESS,"
              + " upn:DOMAIN, upn:NAME, uri:DOMAIN, ip:RANGE, subject:ATTRIBUTES or ssh-user:NAME. Repeat it; it"
              + " replaces the list. With url:URL, certificates name that address of 'serve ca'."
              + " With --as: namespace:NAME for sshsig, or fingerprint:HEX for an imported OpenPGP key.")
  private List<String> permit = new ArrayList<>();

  @Option(
      names = "--exclude",
      paramLabel = "RULE",
      description =
          "Names that no certificate may have, also ssh-option:NAME. Repeat it; it replaces the list.")
  private List<String> exclude = new ArrayList<>();

  @Option(
      names = "--max-lifetime",
      paramLabel = "DURATION",
      description = "The longest validity of a certificate.")
  private Optional<String> lifetime = Optional.empty();

  @Option(
      names = "--max-backdating",
      paramLabel = "DURATION",
      description = "How long before it is signed a certificate may begin. Allow for approval.")
  private Optional<String> backdating = Optional.empty();

  @Option(names = "--no-ca", description = "Issue no CA certificates.")
  private boolean noCa;

  @Option(
      names = "--max-path-length",
      paramLabel = "N",
      description = "Issue CA certificates only with a path length of at most N.")
  private Optional<String> pathLength = Optional.empty();

  @Option(
      names = "--min-key-bits",
      paramLabel = "BITS",
      description = "The weakest subject key, as RSA bits. P-256 and Ed25519 count as 3072.")
  private Optional<String> keyBits = Optional.empty();

  @Option(
      names = "--max-crl-validity",
      paramLabel = "DURATION",
      description = "The longest time until a CRL's next update.")
  private Optional<String> crl = Optional.empty();

  @Option(
      names = "--max-ocsp-validity",
      paramLabel = "DURATION",
      description = "The longest time until an OCSP response's next update.")
  private Optional<String> ocsp = Optional.empty();

  @Option(
      names = "--time-tolerance",
      paramLabel = "DURATION",
      description = "How far a time stamp may be from a device's clock (5s unless set).")
  private Optional<String> tolerance = Optional.empty();

  @Option(
      names = "--acme",
      paramLabel = "PROFILE",
      description =
          "Make it an ACME key, for the profile server or server-client: machines then approve only certificates whose names they have validated. See docs/sign/acme.md.")
  private Optional<String> acme = Optional.empty();

  @Option(
      names = "--clear",
      paramLabel = "LIMIT",
      split = ",",
      description =
          "Remove limits, named as their options without the dashes ('format' for --as), or 'all'.")
  private List<String> clear = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    LimitChange wanted = LimitChange.of(permit, exclude, bounds(), clear);
    try (RingUpdater updater = change.open(options)) {
      if (wanted.isEmpty()) {
        show(updater.ring());
        return ExitCode.DONE.code();
      }
      return options.report(wanted.apply(updater, key));
    }
  }

  private Map<Bound, String> bounds() {
    if (noCa && pathLength.isPresent()) {
      throw Names.mistake("give either --no-ca or --max-path-length");
    }
    Map<Bound, String> typed = new EnumMap<>(Bound.class);
    typed.putAll(files.typed());
    Map.of(
            Bound.MAX_LIFETIME,
            lifetime,
            Bound.MAX_BACKDATING,
            backdating,
            Bound.MAX_PATH_LENGTH,
            noCa ? Optional.of(Bound.NO_CA_TEXT) : pathLength,
            Bound.MIN_KEY_BITS,
            keyBits,
            Bound.MAX_CRL_VALIDITY,
            crl,
            Bound.MAX_OCSP_VALIDITY,
            ocsp,
            Bound.TIME_TOLERANCE,
            tolerance,
            Bound.ACME,
            acme)
        .forEach((bound, text) -> text.ifPresent(value -> typed.put(bound, value)));
    return typed;
  }

  private void show(Ring ring) {
    AccessPolicy.Limits limits = ring.policy().limits(Names.key(ring, key).name());
    if (options.json()) {
      Console.json(limits);
      return;
    }
    Console.print("key " + limits.name() + (limits.isEmpty() ? " has no limits" : ""));
    LimitText.described(limits)
        .forEach(
            (label, value) -> Console.print(SafeText.line("  %-18s %s".formatted(label, value))));
  }
}
