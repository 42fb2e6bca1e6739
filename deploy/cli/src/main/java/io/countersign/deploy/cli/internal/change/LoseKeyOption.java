package io.countersign.deploy.cli.internal.change;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * The option {@code --lose-key}, with which a user accepts that removing a device or an approver
 * may leave a key unable to sign.
 */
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
