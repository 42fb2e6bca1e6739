package io.countersign.deploy.local;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Where things lie in a ring's folder (DESIGN.md "Decided now" 11).
 *
 * @param path {@code $COUNTERSIGN_HOME/rings/RING}
 */
public record RingFolder(Path path) {
  public static RingFolder of(Path home, String ring) {
    return new RingFolder(home.resolve("rings").resolve(ring));
  }

  public boolean exists() {
    return Files.exists(record());
  }

  /** Where the ceremony that makes the ring has its things, beside it. */
  public Path ceremony() {
    return path.resolveSibling("." + path.getFileName() + ".ceremony");
  }

  /** The ring's record, a compact JWS. */
  public Path record() {
    return path.resolve("ring.jws");
  }

  public Path nodes() {
    return path.resolve("nodes");
  }

  public NodeFolder node(String name) {
    return new NodeFolder(nodes().resolve(name));
  }

  /** The nodes of which one answers for the ring. */
  public List<NodeFolder> coordinators() {
    List<NodeFolder> found =
        nodeNames().stream()
            .map(this::node)
            .filter(node -> node.role().equals(Optional.of(Role.COORDINATOR)))
            .toList();
    return found.isEmpty() ? List.of(node(Names.COORDINATOR)) : found;
  }

  /** Names of all nodes, sorted. */
  public List<String> nodeNames() {
    if (!Files.isDirectory(nodes())) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(nodes())) {
      return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Configuration and keys of the ring's requester. */
  public Path client() {
    return path.resolve("client");
  }

  public Path clientConfig() {
    return requester().resolve("client.conf");
  }

  /** Whether a requester is here, be he the only party of the ring on this machine. */
  public boolean hasRequester() {
    return Files.exists(clientConfig());
  }

  /** The first requester, or another one of the plan who joined without him. */
  private Path requester() {
    if (Files.exists(client()) || !Files.isDirectory(path)) {
      return client();
    }
    try (Stream<Path> entries = Files.list(path)) {
      return entries
          .filter(entry -> entry.getFileName().toString().startsWith(client().getFileName() + "-"))
          .sorted()
          .findFirst()
          .orElse(client());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** What the supervisor of this ring writes. */
  public Path run() {
    return path.resolve("run");
  }

  /** Names the process of the supervisor; only the holder of {@link #supervisorLock} writes it. */
  Path supervisorPid() {
    return run().resolve("supervisor.pid");
  }

  /** Locked by the supervisor as long as it lives. */
  Path supervisorLock() {
    return run().resolve("supervisor.lock");
  }

  /** What the supervisor said. */
  Path supervisorLog() {
    return run().resolve("supervisor.log");
  }

  /**
   * One node's folder.
   *
   * @param path {@code nodes/NODE}
   */
  public record NodeFolder(Path path) {
    private static final Pattern ROLE = Pattern.compile("role\\s*[=:]\\s*\"?([a-z-]+)\"?\\s*");
    private static final Pattern ENGINE =
        Pattern.compile(".*\\bengine\\s*[=:]\\s*\"?([a-z]+)\\b.*");

    public String name() {
      return path.getFileName().toString();
    }

    /** What its configuration says that it is; empty if that cannot be read. */
    public Optional<Role> role() {
      try {
        return setting(ROLE).map(Role::ofLabel);
      } catch (EvidenceException e) {
        return Optional.empty(); // The node itself says what is wrong with the file.
      }
    }

    /** The arithmetic that its configuration asks for, {@code auto} where it names none. */
    public String engine() {
      return setting(ENGINE).orElse("auto");
    }

    private Optional<String> setting(Pattern wanted) {
      try (Stream<String> lines = Files.lines(config())) {
        return lines
            .map(wanted::matcher)
            .filter(Matcher::matches)
            .findFirst()
            .map(found -> found.group(1));
      } catch (IOException | UncheckedIOException e) {
        return Optional.empty(); // The node itself says what is wrong with the file.
      }
    }

    public Path config() {
      return path.resolve("node.conf");
    }

    public Path keys() {
      return path.resolve("keys");
    }

    public Path run() {
      return path.resolve("run");
    }
  }
}
