package io.countersign.deploy.testkit;

import io.countersign.client.SigningResult;
import io.countersign.deploy.judge.Judge;
import io.countersign.deploy.judge.Verdict;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records a test ring's requests and results in the files that the chaos drill's {@link Judge}
 * reads. Thread-safe.
 */
final class DrillFiles {
  private final Path folder;

  DrillFiles(Path folder, RingKeys keys) throws IOException {
    this.folder = folder;
    if (Files.exists(folder.resolve("ring.jws"))) {
      throw new IllegalStateException(
          folder + " has had a ring: give each ring its own directory and actor system");
    }
    for (String part : List.of("documents", "signatures", "logs")) {
      Files.createDirectories(folder.resolve(part));
    }
    Files.writeString(folder.resolve("ring.jws"), keys.fixture().firstRecord());
    String key = Base64.getMimeEncoder().encodeToString(keys.publicKey().getEncoded());
    Files.writeString(
        folder.resolve("public.pem"),
        "-----BEGIN PUBLIC KEY-----\n" + key + "\n-----END PUBLIC KEY-----\n");
    add("begin", Map.of("title", "Test kit", "key", RingKeys.KEY, "machines", keys.approvers()));
  }

  Path logs() {
    return folder.resolve("logs");
  }

  void asked(String id, Octets document, String mode, String algorithm) throws IOException {
    Files.write(folder.resolve("documents").resolve(id), document.toByteArray());
    add("asked", Map.of("request", id, "mode", mode, "algorithm", algorithm));
  }

  void accepted(String id) throws IOException {
    add("accepted", Map.of("request", id));
  }

  synchronized void told(SigningResult result) throws IOException {
    String id = result.status().id();
    add("state", Map.of("request", id, "state", result.status().state()));
    if (result.signature().isPresent()) {
      Octets signature = result.signature().get();
      String hash = signature.sha256().hex();
      Files.write(folder.resolve("signatures").resolve(hash), signature.toByteArray());
      add("answered", Map.of("request", id, "signature", hash));
    }
  }

  /** Throws an {@link AssertionError} with these problems and the judge's findings, if any. */
  synchronized void judge(List<String> problems) throws IOException, InterruptedException {
    add("healed", Map.of());
    Verdict verdict = Judge.judge(folder);
    List<String> all = new ArrayList<>(problems);
    verdict.findings().forEach(finding -> all.add(finding.toString()));
    if (verdict.accepted() == 0) {
      all.add("no request was accepted, so there is nothing to judge");
    }
    if (!all.isEmpty()) {
      throw new AssertionError(
          "the ring in " + folder + " did not pass:\n" + String.join("\n", all));
    }
  }

  private synchronized void add(String event, Map<String, Object> fields) throws IOException {
    Map<String, Object> line = new TreeMap<>(fields);
    line.put("t", System.currentTimeMillis());
    line.put("event", event);
    Files.writeString(
        folder.resolve(Judge.HISTORY),
        new String(Json.write(line), StandardCharsets.UTF_8) + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }
}
