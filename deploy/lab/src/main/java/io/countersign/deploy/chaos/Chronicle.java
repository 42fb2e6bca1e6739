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
 * Writes down what clients, people and the nemesis did, for the judge: one JSON object a line, with
 * the documents and signatures beside it (deploy/docs/chaos.md). Thread-safe.
 */
final class Chronicle implements AutoCloseable {
  private final Path folder;
  private final OutputStream out;

  Chronicle(Path folder) throws IOException {
    this.folder = folder;
    PrivateFiles.folder(folder.resolve("documents"));
    PrivateFiles.folder(folder.resolve("signatures"));
    PrivateFiles.folder(folder.resolve("logs"));
    this.out = Files.newOutputStream(folder.resolve(Judge.HISTORY));
  }

  /** Something that happens now. */
  void add(String event, Map<String, Object> fields) {
    add(System.currentTimeMillis(), event, fields);
  }

  /**
   * @param at milliseconds since 1970
   */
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

  /** A client is about to ask for a signature of a document. */
  void asked(String request, Octets document, String mode, String algorithm) throws IOException {
    Files.write(folder.resolve("documents").resolve(request), document.toByteArray());
    add("asked", Map.of("request", request, "mode", mode, "algorithm", algorithm));
  }

  /** A client was given a signature. */
  void answered(String request, Octets signature) throws IOException {
    String hash = signature.sha256().hex();
    try {
      PrivateFiles.create(folder.resolve("signatures").resolve(hash), signature.toByteArray());
    } catch (FileAlreadyExistsException e) {
      // The same answer again.
    }
    add("answered", Map.of("request", request, "signature", hash));
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
