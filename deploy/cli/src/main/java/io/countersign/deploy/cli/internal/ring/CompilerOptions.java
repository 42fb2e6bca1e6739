package io.countersign.deploy.cli.internal.ring;

import io.countersign.deploy.local.Compilers;
import picocli.CommandLine.Option;

/** The {@code --compilers} option, which selects the JIT compilers of a local ring's nodes. */
final class CompilerOptions {
  @Option(
      names = "--compilers",
      paramLabel = "HOW",
      description =
          "JIT compilers of the nodes: quick (default), brief (fastest start) or both"
              + " (slowest start, cheapest after some ten thousand signatures).")
  private Compilers compilers = Compilers.quick;

  Compilers compilers() {
    return compilers;
  }
}
