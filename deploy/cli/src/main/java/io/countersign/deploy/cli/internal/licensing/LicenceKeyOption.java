package io.countersign.deploy.cli.internal.licensing;

import io.countersign.admin.internal.licences.LicenceKeys;
import picocli.CommandLine.Option;

/** The option that chooses among a ring's keys of purpose {@code licence}. */
final class LicenceKeyOption {
  @Option(
      names = "--key",
      paramLabel = "NAME",
      description = "Name of the key of purpose licence, if the ring has several.")
  private String name = "";

  LicenceKeys keys() {
    return new LicenceKeys(name);
  }
}
