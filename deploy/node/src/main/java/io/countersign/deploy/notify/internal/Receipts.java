package io.countersign.deploy.notify.internal;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The notices that servers have accepted, kept so that a restart does not send them again. Each
 * request has a file {@code EXPIRY-ID} with one receipt a line. Losing it only repeats a message,
 * so it is not synced and failures are only logged. Thread-safe.
 */
final class Receipts {
  private static final Logger LOG = LoggerFactory.getLogger(Receipts.class);
  private static final Pattern FILE = Pattern.compile("([0-9]{1,18})-[0-9a-f]+");

  private final Path folder;
  private final InstantSource clock;

  Receipts(Path folder, InstantSource clock) {
    this.folder = folder;
    this.clock = clock;
  }

  synchronized Set<String> of(SignedRequest request) {
    Path file = file(request);
    try {
      return Files.exists(file) ? Set.copyOf(Files.readAllLines(file)) : Set.of();
    } catch (IOException e) {
      LOG.warn("a notification may be repeated: cannot read {}: {}", file, Causes.of(e));
      return Set.of();
    }
  }

  synchronized void add(SignedRequest request, List<String> receipts) {
    Path file = file(request);
    try {
      if (!Files.exists(file)) {
        Files.createDirectories(folder, FileAccess.privateDirectory(folder));
        deleteExpired();
      }
      Files.write(file, receipts, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      LOG.warn("a notification may be repeated: cannot write {}: {}", file, Causes.of(e));
    }
  }

  private Path file(SignedRequest request) {
    return folder.resolve(request.request().notAfter() + "-" + request.id().hex());
  }

  private void deleteExpired() throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : files) {
        Matcher name = FILE.matcher(String.valueOf(file.getFileName()));
        if (name.matches() && Long.parseLong(name.group(1)) < clock.instant().getEpochSecond()) {
          Files.delete(file);
        }
      }
    }
  }
}
