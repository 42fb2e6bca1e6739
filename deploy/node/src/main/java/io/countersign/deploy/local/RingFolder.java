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
 * The layout of a ring's directory.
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

  /** Returns the sibling directory in which the ring's ceremony works. */
  public Path ceremony() {
    return path.resolveSibling("." + path.getFileName() + ".ceremony");
  }

  /** Returns the sibling directory in which restores work. */
  public Path restoring() {
    return path.resolveSibling("." + path.getFileName() + ".restoring");
  }

  /** Returns the directory into which a party's backup is decrypted. */
  public Path stagedRestore(String party) {
    return restoring().resolve(party + ".new");
  }

  /** Returns each {@link #stagedRestore} that exists. */
  public List<Path> stagedRestores() {
    if (!Files.isDirectory(restoring())) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(restoring())) {
      return entries.filter(entry -> entry.toString().endsWith(".new")).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the file of configuration record 0, a compact JWS. */
  public Path record() {
    return path.resolve("ring.jws");
  }

  public Path nodes() {
    return path.resolve("nodes");
  }

  public NodeFolder node(String name) {
    return new NodeFolder(nodes().resolve(name));
  }

  /** Returns the coordinators' directories, or the default one if none is found. */
  public List<NodeFolder> coordinators() {
    List<NodeFolder> found =
        nodeNames().stream()
            .map(this::node)
            .filter(node -> node.role().equals(Optional.of(Role.COORDINATOR)))
            .toList();
    return found.isEmpty() ? List.of(node(Names.COORDINATOR)) : found;
  }

  /** Returns the names of all nodes, sorted. */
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

  /** Returns the directory with the first requester's configuration and keys. */
  public Path client() {
    return path.resolve("client");
  }

  public Path clientConfig() {
    return requester().resolve("client.conf");
  }

  /** Returns true if a requester is installed here, even as the ring's only local party. */
  public boolean hasRequester() {
    return Files.exists(clientConfig());
  }

  /** Returns the first requester's directory or, if it is absent, that of another requester. */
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

  /** Returns the directory of the supervisor's files. */
  public Path run() {
    return path.resolve("run");
  }

  /** Returns the supervisor's pid file. Only the holder of {@link #supervisorLock} writes it. */
  Path supervisorPid() {
    return run().resolve("supervisor.pid");
  }

  /** Returns the file that the supervisor keeps locked while it runs. */
  Path supervisorLock() {
    return run().resolve("supervisor.lock");
  }

  /** Returns the file with the supervisor's output. */
  Path supervisorLog() {
    return run().resolve("supervisor.log");
  }

  /**
   * The layout of one node's directory.
   *
   * @param path {@code nodes/NODE}
   */
  public record NodeFolder(Path path) {
    private static final Pattern ROLE = Pattern.compile("role\\s*[=:]\\s*\"?([a-z-]+)\"?\\s*");
    private static final Pattern CONSOLE = Pattern.compile("\\s*(console)\\s*[{=:.].*");
    private static final Pattern ENGINE =
        Pattern.compile(".*\\bengine\\s*[=:]\\s*\"?([a-z]+)\\b.*");

    public String name() {
      return path.getFileName().toString();
    }

    /** Returns the configured role, or empty if it cannot be read. */
    public Optional<Role> role() {
      try {
        return setting(ROLE).map(Role::ofLabel);
      } catch (EvidenceException e) {
        return Optional.empty(); // The node itself reports what is wrong with the file.
      }
    }

    /** Returns the configured arithmetic engine, by default {@code auto}. */
    public String engine() {
      return setting(ENGINE).orElse("auto");
    }

    boolean servesConsole() {
      return setting(CONSOLE).isPresent();
    }

    private Optional<String> setting(Pattern wanted) {
      try (Stream<String> lines = Files.lines(config())) {
        return lines
            .map(wanted::matcher)
            .filter(Matcher::matches)
            .findFirst()
            .map(found -> found.group(1));
      } catch (IOException | UncheckedIOException e) {
        return Optional.empty(); // The node itself reports what is wrong with the file.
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
