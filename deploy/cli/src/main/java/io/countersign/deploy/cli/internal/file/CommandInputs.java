package io.countersign.deploy.cli.internal.file;

import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.protocol.evidence.Name;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The files that a command reads, and that its output must therefore never replace. */
public final class CommandInputs {
  private CommandInputs() {}

  /**
   * Returns the files behind {@code --ring} (a requester's configuration, record and keys, or a
   * record file) together with {@code others}.
   */
  public static List<Path> of(RingOptions options, Path... others) {
    List<Path> inputs = new ArrayList<>(List.of(others));
    if (!Name.isValid(options.ringWord())) {
      inputs.add(Path.of(options.ringWord()));
    } else if (options.folder().hasRequester()) {
      inputs.addAll(requesterFiles(options.folder().clientConfig()));
    }
    return inputs;
  }

  private static List<Path> requesterFiles(Path file) {
    try {
      ClientConfig config = NodeConfigReader.readClient(file);
      return List.of(
          file,
          config.recordFile(),
          config.identity(),
          config.tls().keystore(),
          config.tls().passphraseFile());
    } catch (ConfigException e) {
      // An offline command does not need it; any other reports the error when it connects.
      return List.of(file);
    }
  }
}
