package io.countersign.deploy.cli.internal.ca;

import io.countersign.client.ca.CaOperation;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.CrlOptions;
import io.countersign.client.ca.RevocationList;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.Writes;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign ca crl}. */
@Writes(DefaultOutput.REVOCATION_LIST)
@Command(
    name = "crl",
    description = {
      "Renew the CRL, or fetch the newest.",
      "Example: countersign ca crl --key ca --days 7 -o ca.crl"
    },
    mixinStandardHelpOptions = true)
final class CaCrlCommand implements Callable<Integer> {
  @Mixin private CaOptions options = new CaOptions();

  @Mixin private CrlOutput output = new CrlOutput();

  @Option(names = "--fetch", description = "Write the ring's newest CRL and sign nothing.")
  private boolean fetch;

  @Option(
      names = "--drop-expired",
      description = "Leave out certificates that expired before the previous CRL.")
  private boolean dropExpired;

  @Option(
      names = "--recover",
      description =
          "Also take the revocations and the CRL number that the devices know, after the"
              + " coordinator was restored.")
  private boolean recover;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (fetch && (dropExpired || recover)) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          (recover ? "--recover" : "--drop-expired") + " needs a new CRL: leave out --fetch");
    }
    try (CertificateAuthority ca = options.open(output.patience())) {
      if (fetch) {
        options.warnIfIncomplete(ca);
      }
      Function<CrlOptions, CaOperation<RevocationList>> next = recover ? ca::recoverCrl : ca::crl;
      return fetch
          ? output.fetch(options, ca)
          : output.sign(
              options, ca, List.of(), crl -> next.apply(crl.withDropExpired(dropExpired)));
    }
  }
}
