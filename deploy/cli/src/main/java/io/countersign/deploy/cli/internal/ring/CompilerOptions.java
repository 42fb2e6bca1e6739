package io.countersign.deploy.cli.internal.ring;

import io.countersign.deploy.local.Compilers;
import picocli.CommandLine.Option;

/** How the nodes of a local ring are compiled. */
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
