package io.countersign.deploy.cli.internal.policy;

import io.countersign.protocol.evidence.internal.limits.Bound;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that limit a key to one group of formats. */
public final class FileLimitOptions {
  @Option(
      names = "--as",
      paramLabel = "GROUP",
      description =
          "Set the limit format: sign only one group of formats: openpgp (with rpm), sshsig, cms (with jar and authenticode), dsse, jws, minisign or raw (with sigstore and cosign).")
  private Optional<String> format = Optional.empty();

  @Option(
      names = "--compare",
      paramLabel = "WHEN",
      description =
          "When such a key counts only approvers who compared their own copy: always (the default of 'key add' where people approve), digests (if devices see only a hash; otherwise the default) or optional.")
  private Optional<String> compare = Optional.empty();

  /** Returns the given options as they were typed. */
  public Map<Bound, String> typed() {
    Map<Bound, String> typed = new EnumMap<>(Bound.class);
    format.ifPresent(value -> typed.put(Bound.FORMAT, value));
    compare.ifPresent(value -> typed.put(Bound.COMPARE, value));
    return typed;
  }
}
