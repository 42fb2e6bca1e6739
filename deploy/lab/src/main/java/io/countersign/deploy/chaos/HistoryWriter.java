package io.countersign.deploy.chaos;

import io.countersign.deploy.judge.Judge;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Writes the history for the judge: one JSON line for each action of a client, approver or nemesis,
 * with documents and signatures in files beside it. The package {@link io.countersign.deploy.judge}
 * describes the format. Thread-safe.
 */
final class HistoryWriter implements AutoCloseable {
  private final Path folder;
  private final OutputStream out;

  HistoryWriter(Path folder) throws IOException {
    this.folder = folder;
    PrivateFiles.folder(folder.resolve("documents"));
    PrivateFiles.folder(folder.resolve("signatures"));
    PrivateFiles.folder(folder.resolve("logs"));
    this.out = Files.newOutputStream(folder.resolve(Judge.HISTORY));
  }

  /** Appends an event with the current time. */
  void add(String event, Map<String, Object> fields) {
    add(System.currentTimeMillis(), event, fields);
  }

  /** Appends an event with the time {@code at}, in epoch milliseconds. */
  synchronized void add(long at, String event, Map<String, Object> fields) {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("t", at);
    line.put("event", event);
    line.putAll(fields);
    try {
      out.write(Json.write(line));
      out.write('\n');
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Records that a client is about to request a signature, and saves the document. */
  void asked(String request, Octets document, String key, String mode, String algorithm)
      throws IOException {
    Files.write(folder.resolve("documents").resolve(request), document.toByteArray());
    add("asked", Map.of("request", request, "key", key, "mode", mode, "algorithm", algorithm));
  }

  /** Records that a client received a signature, and saves it. */
  void answered(String request, Octets signature) throws IOException {
    String hash = signature.sha256().hex();
    try {
      PrivateFiles.create(folder.resolve("signatures").resolve(hash), signature.toByteArray());
    } catch (FileAlreadyExistsException e) {
      // This signature was saved before.
    }
    add("answered", Map.of("request", request, "signature", hash));
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
