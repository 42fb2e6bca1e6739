package io.countersign.agent.internal.delegation;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * The delegation service's files: {@code ID.copy} for each copy, and {@code ID.REQUEST.ballot} for
 * each request. Every write is atomic and synced. Methods throw {@link UncheckedIOException}.
 */
final class DelegationFolder {
  private static final String COPY = ".copy";
  private static final String BALLOT = ".ballot";
  private static final String CHECK = "delegation:stored";

  private final Path folder;
  private final Set<Path> reported = ConcurrentHashMap.newKeySet();

  @FunctionalInterface
  private interface Io<T> {
    T run() throws IOException;
  }

  DelegationFolder(Path folder) {
    this.folder = folder;
  }

  Optional<Copy> copy(String id) {
    return read(folder.resolve(id + COPY), DelegationFolder::parseCopy);
  }

  /** Returns the copies that can be read, so that one damaged file does not stop the sweep. */
  List<Copy> copies() {
    return files(COPY).stream()
        .flatMap(file -> readable(file, DelegationFolder::parseCopy).stream())
        .toList();
  }

  DelegateStatements ballot(Copy copy, SignedRequest signed) {
    Path file = ballotFile(copy, signed.id().hex());
    DelegateStatements ballot =
        read(file, DelegationFolder::parseBallot).orElseGet(() -> DelegateStatements.empty(signed));
    if (!ballot.request().equals(signed.id().hex())) {
      throw new EvidenceException(
          CHECK, file.getFileName() + " is damaged: it names another request. Submit a new one");
    }
    return ballot;
  }

  /** Returns the delegates with a statement under a copy, and when their last request ends. */
  Map<String, Long> signers(Copy copy) {
    Map<String, Long> ends = new HashMap<>();
    String prefix = copy.id() + ".";
    for (Path file : files(BALLOT)) {
      if (file.getFileName().toString().startsWith(prefix)) {
        readable(file, DelegationFolder::parseBallot)
            .ifPresent(ballot ->
                ballot
                    .statements()
                    .keySet()
                    .forEach(name -> ends.merge(name, ballot.until(), Math::max)));
      }
    }
    return ends;
  }

  void write(Copy copy) {
    write(folder.resolve(copy.id() + COPY), copy.stored());
  }

  void write(Copy copy, DelegateStatements ballot) {
    write(ballotFile(copy, ballot.request()), ballot);
  }

  void delete(Copy copy) {
    delete(folder.resolve(copy.id() + COPY));
  }

  void deleteExpiredBallots(Instant now) {
    long past = now.getEpochSecond() - SignedRequest.CLOCK_SKEW_SECONDS;
    for (Path file : files(BALLOT)) {
      if (readable(file, DelegationFolder::parseBallot)
          .filter(ballot -> ballot.notAfter() < past)
          .isPresent()) {
        delete(file);
      }
    }
  }

  private Path ballotFile(Copy copy, String request) {
    return folder.resolve(copy.id() + "." + request + BALLOT);
  }

  private List<Path> files(String suffix) {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    return io(() -> {
      try (Stream<Path> all = Files.list(folder)) {
        return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
      }
    });
  }

  private <T> Optional<T> readable(Path file, Function<byte[], T> parser) {
    try {
      return read(file, parser);
    } catch (EvidenceException damaged) {
      if (reported.add(file)) {
        LoggerFactory.getLogger(DelegationFolder.class)
            .warn(
                "{} cannot be read ({}), so it is neither used nor removed. If a later release"
                    + " wrote it, upgrade this node. Otherwise delete it, and repeat the"
                    + " delegation or request if it is still needed",
                file,
                damaged.getMessage());
      }
      return Optional.empty();
    }
  }

  private static <T> Optional<T> read(Path file, Function<byte[], T> parser) {
    return Files.exists(file)
        ? Optional.of(parser.apply(io(() -> Files.readAllBytes(file))))
        : Optional.empty();
  }

  private static Copy parseCopy(byte[] json) {
    return Json.version(CHECK, json, Copy.VERSION) == 1
        ? Json.read(CHECK, json, Copy.Version1.class).copy()
        : Json.read(CHECK, json, Copy.class);
  }

  private static DelegateStatements parseBallot(byte[] json) {
    return Json.read(CHECK, json, DelegateStatements.class);
  }

  private void write(Path file, Object value) {
    try {
      if (!Files.isDirectory(folder)) {
        Files.createDirectories(folder, FileAccess.privateDirectory(folder));
        DurableFiles.syncParent(folder);
      }
      DurableFiles.replace(file, Json.write(value));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path file) {
    boolean _ = io(() -> Files.deleteIfExists(file));
  }

  private static <T> T io(Io<T> step) {
    try {
      return step.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
