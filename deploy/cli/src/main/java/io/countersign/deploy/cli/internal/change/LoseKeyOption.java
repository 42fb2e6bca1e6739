package io.countersign.deploy.cli.internal.change;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option of every command that can take a device or a card from a key. */
public final class LoseKeyOption {
  @Option(
      names = "--lose-key",
      paramLabel = "KEY",
      split = ",",
      description = "Go on although this key may then never sign again.")
  private List<String> keys = new ArrayList<>();

  public List<String> keys() {
    return keys;
  }
}
