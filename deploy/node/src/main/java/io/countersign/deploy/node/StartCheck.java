package io.countersign.deploy.node;

import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.node.internal.ServiceRole;
import io.countersign.protocol.engine.internal.NativeFolder;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * Reads a node's configuration as this build would at the node's start, so that an upgrade can name
 * a node that would no longer start while it still runs. It opens no key, log or port.
 */
public final class StartCheck {
  /** Follows the name of the node's directory in an objection. Later builds must keep it. */
  public static final String WOULD_NOT_START = " would not start on this build: ";

  private StartCheck() {}

  /** For the launcher's {@code --prepare}: prints the objection to each {@code node.conf}. */
  @SuppressWarnings("SystemOut")
  public static void main(String[] confs) {
    Locale.setDefault(Locale.ROOT);
    for (String conf : confs) {
      objection(Path.of(conf)).ifPresent(System.out::println);
    }
  }

  /** Returns one line that names the node, the causes and their remedies, unless it would start. */
  public static Optional<String> objection(Path conf) {
    List<String> problems = problems(conf);
    return problems.isEmpty()
        ? Optional.empty()
        : Optional.of(
            conf.toAbsolutePath().normalize().resolveSibling("").getFileName()
                + WOULD_NOT_START
                + String.join("; ", problems).replaceAll("\\R", " "));
  }

  private static List<String> problems(Path conf) {
    try {
      NodeConfig.Part part = NodeConfigReader.read(conf).part();
      if (part instanceof NodeConfig.DevicePart device) {
        NativeFolder.choose(conf.toAbsolutePath().resolveSibling(""));
        var _ = DevicePart.engine(device.engine());
      } else if (part instanceof NodeConfig.ServicePart service) {
        ServiceLoader.load(ServiceRole.class).forEach(role -> role.checkSettings(service));
      }
      return List.of();
    } catch (ConfigException e) {
      // An erased device starts on no build, and must not hold up the others.
      return e.erased().isPresent() ? List.of() : e.problems();
    } catch (NodeStopException e) {
      return List.of(String.valueOf(e.getMessage()));
    }
  }
}
