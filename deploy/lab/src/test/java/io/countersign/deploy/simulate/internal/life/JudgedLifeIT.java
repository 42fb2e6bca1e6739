package io.countersign.deploy.simulate.internal.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.judge.Judge;
import io.countersign.deploy.judge.Verdict;
import io.countersign.deploy.simulate.Outcome;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The judge of drills on the real logs and records of a life. */
@Tag("slow")
class JudgedLifeIT {
  private static final List<Event> EVENTS =
      List.of(
          Event.DELEGATE,
          Event.BATCH,
          Event.ADD_ROLE,
          Event.DELEGATE,
          Event.GRANT,
          Event.REPLACE_DEVICE,
          Event.SIGN,
          Event.SIGN);

  @TempDir private Path folder = Path.of("");
  private final List<String> history = new ArrayList<>();
  private final List<String> trace = new ArrayList<>();
  private final List<Path> mandates = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({"RSA,4", "ED25519,5"})
  void understandsPeopleBatchesGrantsAndResharings(KeyType type, int version) throws Exception {
    Outcome outcome =
        Life.run(
            1,
            new Plan(new Threshold(2, 3), version, false, false, EVENTS),
            new Founding.Types(type, type),
            trace::add,
            this::export);
    assertThat(outcome.broken()).isEmpty();
    assertThat(trace)
        .anyMatch(line -> line.matches(".* for role-1 +approves .*: Found"))
        .anyMatch(line -> line.matches(".* for (ada|ben|cy) +approves .*: Found"))
        .anyMatch(line -> line.matches(".*entries .* is signed"))
        .anyMatch(line -> line.matches(".*main is 2-of-3 in epoch [1-9].*"));

    Verdict verdict = Judge.judge(folder);
    assertThat(verdict.findings()).isEmpty();
    assertThat(verdict.signed()).isEqualTo(9);

    Files.copy(mandates.get(0), mandates.get(1), StandardCopyOption.REPLACE_EXISTING);
    assertThat(Judge.judge(folder).findings())
        .isNotEmpty()
        .allMatch(one -> one.detail().contains("lacks the content of the grant"));
  }

  private void export(Cast cast) {
    Ring ring = cast.machines().ring();
    write("ring.jws", cast.site().world.known().firstRecord());
    List<String> records = cast.machines().records().records();
    for (int i = 0; i < records.size(); i++) {
      write("records/%06d.jws".formatted(i + 1), records.get(i));
    }
    write(
        "public.pem",
        "-----BEGIN PUBLIC KEY-----\n%s\n-----END PUBLIC KEY-----\n"
            .formatted(
                Base64.getMimeEncoder(64, new byte[] {'\n'})
                    .encodeToString(
                        ring.key(Client.KEY).orElseThrow().verificationKey().getEncoded())));
    for (Node node : cast.site().nodes) {
      node.disk()
          .mount()
          .segments()
          .forEach((number, file) ->
              write(
                  "logs/%s/log-%06d.jsonl".formatted(node.name(), number),
                  file.copy(0, file.durable())));
    }
    event("begin", Map.of("title", "a life", "key", Client.KEY, "machines", List.of()));
    for (Errand mandate : cast.requester().mandates()) {
      mandates.add(write("documents/" + mandate.id().hex(), mandate.content().toByteArray()));
      event("mandate", Map.of("request", mandate.id().hex()));
      decisions(cast, mandate);
    }
    cast.requester()
        .signatures()
        .forEach((errand, signature) -> {
          if (errand.key().equals(Client.KEY)) {
            signed(cast, errand, signature);
          }
        });
    write(Judge.HISTORY, String.join("\n", history));
  }

  private void signed(Cast cast, Errand errand, Octets signature) {
    String id = errand.id().hex();
    String nonce = errand.signed().request().nonce();
    Map<String, Object> asked =
        new HashMap<>(
            Map.of(
                "request", id, "mode", "parallel", "algorithm", errand.signed().request().alg()));
    cast.requester().mandates().stream()
        .filter(mandate ->
            nonce.equals(
                Mandate.nonce(mandate.id(), Long.parseUnsignedLong(nonce.substring(0, 16), 16))))
        .forEach(mandate -> asked.put("mandate", mandate.id().hex()));
    event("asked", asked);
    event("accepted", Map.of("request", id));
    decisions(cast, errand);
    event("answered", Map.of("request", id, "signature", signature.sha256().hex()));
    write("documents/" + id, errand.content().toByteArray());
    write("signatures/" + signature.sha256().hex(), signature.toByteArray());
  }

  private void decisions(Cast cast, Errand errand) {
    cast.checker().given().stream()
        .filter(one -> one.request().equals(errand.id().hex()))
        .forEach(one ->
            event(
                "decided",
                Map.of(
                    "request",
                    one.request(),
                    "agent",
                    one.actor().principal(),
                    "card",
                    one.card(),
                    "act",
                    "approve")));
  }

  private void event(String event, Map<String, Object> fields) {
    Map<String, Object> line = new HashMap<>(fields);
    line.putAll(Map.of("t", history.size() + 1, "event", event));
    history.add(new String(Json.write(line), StandardCharsets.UTF_8));
  }

  private void write(String name, String text) {
    write(name, text.getBytes(StandardCharsets.UTF_8));
  }

  private Path write(String name, byte[] content) {
    try {
      Files.createDirectories(folder.resolve(name).getParent());
      return Files.write(folder.resolve(name), content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
