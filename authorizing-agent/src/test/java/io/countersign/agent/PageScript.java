package io.countersign.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.interfaces.ECPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * Runs the web page's code in Node, with this side as its card and its servers. A test that uses it
 * is skipped without Node.
 */
final class PageScript implements AutoCloseable {
  private static final String SCRIPT = "deploy/acceptance/web/card-peer.js";

  private final Process node;
  private final BufferedReader from;
  private final Map<String, Function<byte[], Object>> routes = new HashMap<>();

  /** The page's clock stands at {@link Asking#NOW}. */
  PageScript(Ring ring, List<String> records) throws IOException {
    node = start();
    from = node.inputReader(StandardCharsets.UTF_8);
    send(Map.of("records", records, "pin", ring.genesis().hex(), "now", Asking.NOW.toEpochMilli()));
  }

  private static Process start() {
    Path script =
        Stream.of(Path.of(SCRIPT), Path.of("..", SCRIPT))
            .filter(Files::exists)
            .findFirst()
            .orElseThrow();
    try {
      return new ProcessBuilder("node", "--no-warnings", script.toString())
          .redirectErrorStream(true)
          .start();
    } catch (IOException missing) {
      return Assumptions.abort("needs Node.js 26 or later");
    }
  }

  /** Answers the page's calls of a target. The handler gets the call's evidence or body. */
  PageScript serve(String target, Function<byte[], Object> handler) {
    routes.put(target, handler);
    return this;
  }

  /**
   * Runs one of the script's operations.
   *
   * @throws EvidenceException if the page refuses
   */
  JsonNode run(ApproverCard card, String operation, Object... arguments) {
    Octets agreement = Octets.of(card.agreement().orElseThrow().publicKey().getEncoded());
    try {
      send(List.of(card.name(), card.serial(), agreement, operation, List.of(arguments)));
      while (true) {
        String line = Objects.requireNonNull(from.readLine(), "the script has ended");
        JsonNode said = Json.read(line, line.getBytes(StandardCharsets.UTF_8), JsonNode.class);
        if (said.has("result")) {
          return said.get("result");
        }
        if (said.has("failed")) {
          throw new EvidenceException(said.get("failed").asText(), said.get("detail").asText());
        }
        send(answer(card, said.get("target").asText(), said.get("body").binaryValue()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private Object answer(ApproverCard card, String target, byte[] body)
      throws GeneralSecurityException {
    return switch (target) {
      case "sign" -> Octets.of(card.sign(body));
      case "agree" -> {
        ECPublicKey peer =
            (ECPublicKey) KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(body));
        yield Octets.of(card.agreement().orElseThrow().sharedSecret(peer));
      }
      default -> Objects.requireNonNull(routes.get(target), target).apply(body);
    };
  }

  private void send(Object value) throws IOException {
    OutputStream to = node.getOutputStream();
    to.write(Json.write(value));
    to.write('\n');
    to.flush();
  }

  @Override
  public void close() {
    node.destroy();
  }
}
