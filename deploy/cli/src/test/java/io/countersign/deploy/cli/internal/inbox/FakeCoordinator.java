package io.countersign.deploy.cli.internal.inbox;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.evidence.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;

/** A loopback server that answers an approver with whatever a test chooses. */
final class FakeCoordinator implements AutoCloseable {
  final Map<String, byte[]> answers = new ConcurrentHashMap<>();
  final List<String> paths = new CopyOnWriteArrayList<>();
  final List<String> posted = new CopyOnWriteArrayList<>();
  final List<JsonNode> bodies = new CopyOnWriteArrayList<>();

  /** Each runs at one submission, which is then refused for not extending the chain. */
  final Queue<Runnable> conflicts = new ConcurrentLinkedQueue<>();

  /** Is given each call's path and query, before the answer is looked up. */
  volatile Consumer<String> beforeAnswer = target -> {};

  private final HttpsServer server;

  FakeCoordinator(SSLContext tls, List<String> records) throws IOException {
    put("/v1/challenge", Map.of("coordinator", "any", "challenge", "00".repeat(16)));
    for (int i = 0; i < records.size(); i++) {
      put("/v1/records/" + i, Map.of("record", records.get(i)));
    }
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.createContext("/", this::answer);
    server.start();
  }

  Endpoint api() {
    return new Endpoint("localhost", server.getAddress().getPort());
  }

  void put(String path, Object json) {
    answers.put(path, Json.write(json));
  }

  private void answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    paths.add(path);
    beforeAnswer.accept(exchange.getRequestURI().toString());
    if (exchange.getRequestMethod().equals("POST")) {
      byte[] body = exchange.getRequestBody().readAllBytes();
      Runnable conflict = conflicts.poll();
      if (conflict != null) {
        conflict.run();
        send(exchange, 422, Json.write(Map.of("code", "refused", "detail", "approval:chain: no")));
        return;
      }
      bodies.add(Json.read("test", body, JsonNode.class));
      posted.addAll(
          List.of(
              Json.read("test", body, JsonNode.class).path("evidence").asText().split(" ", -1)));
      path = path.substring(0, path.lastIndexOf('/'));
    }
    byte[] answer = answers.get(path);
    send(exchange, answer == null ? 404 : 200, answer == null ? Json.write(Map.of()) : answer);
  }

  private static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
