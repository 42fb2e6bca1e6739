package io.countersign.deploy.judge;

import io.countersign.deploy.judge.Finding.Kind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks what ties an entry of a batch to the slice that signed it. The history knows the entry.
 * The logs know the slice's request, and list its entries in lines.
 *
 * <p>Each entry is judged as a request of its own, and is also compared with the batch's list and
 * with each signer's {@code vote} and {@code release}. The history must have the signatures of all
 * entries, because the log has one hash of them together.
 */
final class Slices {
  private final Path folder;
  private final History history;
  private final Logs logs;

  /** The hash of the signatures that clients got for a slice, by its id. */
  private final Map<String, String> received = new HashMap<>();

  Slices(Path folder, History history, Logs logs) {
    this.folder = folder;
    this.history = history;
    this.logs = logs;
  }

  /**
   * Returns the hash of the signature that a handout gave to a request. For a slice the log has
   * only one hash, of all signatures in order, so they are put together from the clients' answers.
   */
  String signature(RequestHistory asked, LogLine handout) throws IOException {
    String logged = handout.body().text("signature");
    if (handout.request().equals(asked.id)) {
      return logged;
    }
    if (!received.containsKey(handout.request())) {
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      for (SliceLine line : logs.entriesOf(handout.request())) {
        RequestHistory entry = history.requests.get(line.id());
        if (entry != null && !entry.answers.isEmpty()) {
          all.write(
              Files.readAllBytes(folder.resolve("signatures").resolve(entry.answers.getFirst())));
        }
      }
      received.put(handout.request(), Crypto.sha256(all.toByteArray()));
    }
    return logged.equals(received.get(handout.request())) && !asked.answers.isEmpty()
        ? asked.answers.getFirst()
        : "a part of " + logged;
  }

  /** Checks that each signer of a slice logged an entry, with its document, before signing it. */
  void check(RequestHistory asked, LogLine handout, List<Finding> findings) throws IOException {
    List<SliceLine> lines = logs.entriesOf(handout.request());
    if (lines.isEmpty()) {
      return;
    }
    byte[] document = Files.readAllBytes(folder.resolve("documents").resolve(asked.id));
    String digest = Crypto.digest(asked.algorithm, document);
    if (lines.stream().noneMatch(one -> one.id().equals(asked.id) && one.digest().equals(digest))) {
      findings.add(new Finding(Kind.UNQUORATE, asked.id, "its slice lists another document"));
    }
    long attempt = handout.body().number("attempt");
    List<String> ids = lines.stream().map(SliceLine::id).toList();
    for (String device : handout.body().texts("devices")) {
      boolean logged =
          logs.first(handout.request(), attempt, device, "vote")
              .filter(vote -> SliceLine.allIn(vote).equals(lines))
              .flatMap(_ -> logs.first(handout.request(), attempt, device, "release"))
              .filter(use -> use.body().has("entries") && use.body().texts("entries").equals(ids))
              .isPresent();
      if (!logged) {
        findings.add(
            new Finding(
                Kind.UNRECORDED,
                asked.id,
                device + " signed a slice, and its vote or release does not list those entries"));
      }
    }
  }
}
