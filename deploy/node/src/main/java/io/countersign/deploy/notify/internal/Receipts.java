package io.countersign.deploy.notify.internal;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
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

  Set<String> of(SignedRequest request) {
    return of(request.request().notAfter(), request.id());
  }

  synchronized Set<String> of(long expiry, Octets id) {
    Path file = file(expiry, id);
    try {
      return Files.exists(file) ? Set.copyOf(Files.readAllLines(file)) : Set.of();
    } catch (IOException e) {
      LOG.warn("a notification may be repeated: cannot read {}: {}", file, Causes.of(e));
      return Set.of();
    }
  }

  void add(SignedRequest request, List<String> receipts) {
    add(request.request().notAfter(), request.id(), receipts);
  }

  synchronized void add(long expiry, Octets id, List<String> receipts) {
    Path file = file(expiry, id);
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

  private Path file(long expiry, Octets id) {
    return folder.resolve(expiry + "-" + id.hex());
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
