package io.countersign.client.service;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.client.ClientException;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.internal.oidc.IdToken;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Calls a crypto service. It logs on at the first call, renews its tokens, and moves to the next
 * server if one is unreachable, sealed or stopped. Thread-safe: share one client.
 *
 * <pre>{@code
 * try (ServiceClient client =
 *     ServiceClient.builder()
 *         .server(URI.create("https://crypto.example.com:8443"))
 *         .trust(Path.of("service.pem"))
 *         .password("ldap:billing", System.getenv("PASSWORD").toCharArray())
 *         .build()) {
 *   Sentence sentence = new Sentence(Operation.ENCRYPT, "billing", "archive", "invoice");
 *   byte[] encrypted = client.perform(sentence, Files.readAllBytes(Path.of("invoice.pdf")));
 * }
 * }</pre>
 *
 * <p>A failed call throws {@link ClientException} with the service's error code.
 */
public final class ServiceClient implements AutoCloseable {
  /** The longest that one exchange waits for approvers. */
  private static final Duration POLL = Duration.ofSeconds(10);

  /** A streamed call may take a second longer for each of so many bytes. */
  private static final long BYTES_PER_SECOND = 256 * 1024;

  private final List<Server> servers;
  private final Duration signatureWait;
  private volatile int preferred;

  private ServiceClient(List<Server> servers, Duration signatureWait) {
    this.servers = servers;
    this.signatureWait = signatureWait;
  }

  public static Builder builder() {
    return new Builder();
  }

  /**
   * Encrypts, decrypts, translates, rewraps, signs or computes a MAC. A managed signature or MAC is
   * a JWS that contains the data.
   *
   * @param data at most 1 MiB; pass a file for more
   * @throws PendingException if the ring has not signed in time
   */
  public byte[] perform(Sentence sentence, byte[] data) throws InterruptedException {
    return perform(sentence, data, null);
  }

  /**
   * As {@link #perform(Sentence, byte[])} with associated data.
   *
   * @param context 1 to 256 bytes, such as a row's id, without which the ciphertext does not open;
   *     or null for none
   */
  public byte[] perform(Sentence sentence, byte[] data, byte @Nullable [] context)
      throws InterruptedException {
    require(sentence, /* verifies= */ false);
    long end = System.nanoTime() + signatureWait.toNanos();
    return result(post(sentence, new Item(data, context).fields()), end);
  }

  /**
   * As {@link #perform(Sentence, byte[])} for a file of any size, which is streamed. A signature or
   * MAC is detached. After an exception, discard what was written.
   */
  public void perform(Sentence sentence, Path file, OutputStream out)
      throws IOException, InterruptedException {
    perform(sentence, file, null, out);
  }

  /** As {@link #perform(Sentence, Path, OutputStream)} with associated data, or null for none. */
  public void perform(Sentence sentence, Path file, byte @Nullable [] context, OutputStream out)
      throws IOException, InterruptedException {
    require(sentence, /* verifies= */ false);
    long end = System.nanoTime() + signatureWait.toNanos();
    JsonNode answer = stream(sentence, file, context, Map.of(), out);
    if (!answer.isMissingNode()) {
      out.write(result(answer, end));
    }
  }

  /**
   * Performs one operation on 1 to 250 items in one call, of at most 2 MiB in base64, or 4 MiB if
   * they are protected already. Returns the results in order. If an item fails, the call does, and
   * the message names its index.
   */
  public List<byte[]> performAll(Sentence sentence, List<Item> items) throws InterruptedException {
    require(sentence, /* verifies= */ false);
    JsonNode answers =
        post(sentence, Map.of("items", items.stream().map(Item::fields).toList())).path("items");
    if (!answers.isArray() || answers.size() != items.size()) {
      throw Transport.malformed();
    }
    List<byte[]> results = new ArrayList<>();
    answers.forEach(answer -> results.add(data(answer)));
    return List.copyOf(results);
  }

  /**
   * Returns a new key of 16 to 64 bytes, in clear and encrypted.
   *
   * @param context the associated data of the encrypted key, or null for none
   */
  public DataKey dataKey(Sentence sentence, int size, byte @Nullable [] context)
      throws InterruptedException {
    if (sentence.op() != Operation.DATA_KEY) {
      throw new IllegalArgumentException("dataKey() needs the operation DATA_KEY");
    }
    JsonNode answer =
        post(
            sentence,
            context == null ? Map.of("size", size) : Map.of("size", size, "context", context));
    return new DataKey(binary(answer.path("key")), data(answer));
  }

  /** Checks a JWS that contains its data. Returns the data if the signature or MAC is valid. */
  public Optional<byte[]> verify(Sentence sentence, byte[] jws) throws InterruptedException {
    require(sentence, /* verifies= */ true);
    JsonNode answer = post(sentence, Map.of("data", jws));
    return verdict(answer) ? Optional.of(data(answer)) : Optional.empty();
  }

  /** Returns true if a detached or unmanaged signature or MAC is valid for the data. */
  public boolean verify(Sentence sentence, byte[] data, byte[] signature)
      throws InterruptedException {
    require(sentence, /* verifies= */ true);
    return verdict(post(sentence, Map.of("data", data, "signature", signature)));
  }

  /** As {@link #verify(Sentence, byte[], byte[])} for a file of any size, which is streamed. */
  public boolean verify(Sentence sentence, Path file, byte[] signature)
      throws IOException, InterruptedException {
    require(sentence, /* verifies= */ true);
    String encoded = Base64.getEncoder().encodeToString(signature);
    return verdict(stream(sentence, file, null, Map.of("Countersign-Signature", encoded), null));
  }

  /** Returns random bytes. */
  public byte[] random(Sentence sentence, int size) throws InterruptedException {
    if (sentence.op() != Operation.RANDOM) {
      throw new IllegalArgumentException("random() needs the operation RANDOM");
    }
    return data(post(sentence, Map.of("size", size)));
  }

  /**
   * Waits once more for the signature of {@link PendingException#request}.
   *
   * @throws PendingException if the ring has still not signed
   */
  public byte[] awaitSignature(String request) throws InterruptedException {
    long end = System.nanoTime() + signatureWait.toNanos();
    return result(poll(request, end), end);
  }

  /** Logs off at each server that was used. A token that cannot be ended runs out by itself. */
  @Override
  public void close() {
    try {
      for (Server server : servers) {
        if (!server.logoff()) {
          LoggerFactory.getLogger(ServiceClient.class)
              .warn("a logoff failed, so its token stays valid until it expires");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void require(Sentence sentence, boolean verifies) {
    if (sentence.op().verifies() != verifies
        || sentence.op() == Operation.RANDOM
        || sentence.op() == Operation.DATA_KEY) {
      throw new IllegalArgumentException(
          "this method does not "
              + sentence.op()
              + ": see perform(), verify(), random() and dataKey()");
    }
  }

  private static Map<String, Object> fields(Sentence sentence) {
    return new HashMap<>(
        Map.of(
            "op", sentence.op().toString(),
            "from", sentence.from(),
            "to", sentence.to(),
            "type", sentence.type()));
  }

  private JsonNode post(Sentence sentence, Map<String, Object> input) throws InterruptedException {
    Map<String, Object> body = fields(sentence);
    body.putAll(input);
    if (sentence.op() == Operation.SIGN) {
      body.put("wait", 0);
    }
    return send(
        new Server.Call("/v1/do", request -> Transport.post(request, body), Duration.ZERO, null));
  }

  private JsonNode stream(
      Sentence sentence,
      Path file,
      byte @Nullable [] context,
      Map<String, String> headers,
      @Nullable OutputStream out)
      throws IOException, InterruptedException {
    Duration extra = Duration.ofSeconds(Files.size(file) / BYTES_PER_SECOND);
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new IOException(file + " is not a readable, regular file: name one");
    }
    HttpRequest.BodyPublisher content = HttpRequest.BodyPublishers.ofFile(file);
    Map<String, Object> fields = fields(sentence);
    if (context != null) {

      fields.put("context", Base64.getEncoder().encodeToString(context));
    }
    String query =
        fields.entrySet().stream()
            .map(field -> field.getKey() + "=" + encoded(field.getValue().toString()))
            .collect(
                Collectors.joining("&", "?", sentence.op() == Operation.SIGN ? "&wait=0" : ""));
    try {
      return send(
          new Server.Call(
              "/v1/do" + query,
              request -> {
                headers.forEach(request::header);
                return request.header("Content-Type", Transport.BINARY).POST(content);
              },
              extra,
              out));
    } catch (UncheckedIOException e) {
      throw new IOException(
          Optional.ofNullable(e.getCause()).map(Throwable::getMessage).orElse(""), e);
    }
  }

  private byte[] result(JsonNode first, long end) throws InterruptedException {
    JsonNode answer = first;
    while (!answer.has("data") && answer.has("request")) {
      String request = answer.path("request").asText();
      if (end - System.nanoTime() <= 0) {
        throw new PendingException(request, answer.path("missing").asText());
      }
      answer = poll(request, end);
    }
    return data(answer);
  }

  private JsonNode poll(String request, long end) throws InterruptedException {
    long left = Duration.ofNanos(end - System.nanoTime()).plusMillis(999).toSeconds();
    long seconds = Math.max(0, Math.min(left, POLL.toSeconds()));
    String target = "/v1/requests/" + encoded(request) + "?wait=" + seconds;
    return send(new Server.Call(target, HttpRequest.Builder::GET, POLL, null));
  }

  /** Tries each server once, starting with the one that answered last. */
  private JsonNode send(Server.Call call) throws InterruptedException {
    int first = preferred;
    ClientException failure = null;
    for (int i = 0; ; i++) {
      int index = (first + i) % servers.size();
      try {
        JsonNode answer = servers.get(index).send(call);
        preferred = index;
        return answer;
      } catch (ClientException e) {
        if (!e.transientFailure()) {
          preferred = index;
          throw e;
        }
        // An answer such as "sealed" says more than a missing one.
        failure = failure == null || e.status() != 0 ? e : failure;
        if (i == servers.size() - 1) {
          throw failure;
        }
      }
    }
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private static boolean verdict(JsonNode answer) {
    if (!answer.path("valid").isBoolean()) {
      throw Transport.malformed();
    }
    return answer.path("valid").booleanValue();
  }

  private static byte[] data(JsonNode answer) {
    return binary(answer.path("data"));
  }

  private static byte[] binary(JsonNode value) {
    if (!value.isTextual()) {
      throw Transport.malformed();
    }
    try {
      return value.binaryValue();
    } catch (IOException notBase64) {
      throw Transport.malformed();
    }
  }

  /** The settings of a client. Without a password or token, it logs on with its TLS certificate. */
  public static final class Builder {
    private final List<URI> urls = new ArrayList<>();
    private Supplier<Map<String, String>> credentials = Map::of;
    private TrustManager @Nullable [] trust;
    private KeyManager @Nullable [] keys;
    private @Nullable SSLContext context;
    private Duration timeout = Duration.ofSeconds(30);
    private Duration signatureWait = Duration.ofSeconds(60);
    private LongSupplier ticker = System::nanoTime;

    private Builder() {}

    /** Adds a server of the domain, as {@code https://HOST:PORT}. They are tried in this order. */
    public Builder server(URI url) {
      if (!"https".equals(url.getScheme())
          || url.getHost() == null
          || url.getUserInfo() != null
          || url.getQuery() != null
          || url.getPath().length() > 1) {
        throw new IllegalArgumentException("write a service's URL as https://HOST:PORT");
      }
      urls.add(url);
      return this;
    }

    /** Trusts only the certificates in a PEM file, instead of the Java runtime's CAs. */
    public Builder trust(Path certificates) throws IOException {
      trust = ServiceTls.trusting(certificates);
      return this;
    }

    /**
     * Logs on with a password. The client keeps a copy, because each renewal needs it.
     *
     * @param name with its module's prefix, such as {@code ldap:billing}
     */
    public Builder password(String name, char[] password) {
      Map<String, String> fixed = Map.of("name", name, "password", new String(password));
      credentials = () -> fixed;
      return this;
    }

    /**
     * Logs on with a workload's OIDC or Kubernetes token. The file is read at each logon, since the
     * platform replaces it. If that fails, the call ends with the code {@code token-file}.
     *
     * @param name with its prefix, such as {@code oidc:billing}
     */
    public Builder oidcToken(String name, Path file) throws IOException {
      if (!name.startsWith("oidc:")) {
        throw new IllegalArgumentException("write a workload's name as oidc:NAME");
      }
      if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
        throw new IOException(file + " is not a readable, regular file: name the token's file");
      }
      credentials =
          () -> {
            try {
              return Map.of("name", name, "token", TextFile.line(file, 2 * IdToken.MAX_CHARS));
            } catch (IOException e) {
              throw new ClientException(
                  "token-file", 0, "the token cannot be read: " + Causes.of(e));
            }
          };
      return this;
    }

    /** Presents the client certificate in a PKCS#12 file. */
    public Builder certificate(Path pkcs12, char[] passphrase) throws IOException {
      keys = ServiceTls.presenting(pkcs12, passphrase);
      return this;
    }

    /** Replaces {@link #trust} and {@link #certificate}, for example for a smart card. */
    public Builder tls(SSLContext tls) {
      context = tls;
      return this;
    }

    /** Sets the time that a server has for one call (default: 30 s). Large files get more. */
    public Builder timeout(Duration limit) {
      if (limit.isNegative() || limit.isZero()) {
        throw new IllegalArgumentException("the timeout must be positive");
      }
      timeout = limit;
      return this;
    }

    /** Sets how long to wait for a signature of the ring (default: 60 s; at most a year). */
    public Builder patience(Duration limit) {
      if (limit.isNegative() || limit.toDays() > 365) {
        throw new IllegalArgumentException("the wait must be from zero to a year");
      }
      signatureWait = limit;
      return this;
    }

    Builder ticker(LongSupplier nanos) {
      ticker = nanos;
      return this;
    }

    /** Returns a client, which has not connected yet. */
    public ServiceClient build() {
      if (urls.isEmpty()) {
        throw new IllegalStateException("the client has no server: call server()");
      }
      Server.Shared shared =
          new Server.Shared(new Transport(context()), credentials, timeout, ticker);
      return new ServiceClient(
          urls.stream().map(url -> new Server(url, shared)).toList(), signatureWait);
    }

    private SSLContext context() {
      if (context != null) {
        return context;
      }
      try {
        SSLContext made = SSLContext.getInstance("TLSv1.3");
        made.init(keys, trust, null);
        return made;
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("this Java runtime lacks TLS 1.3", e);
      }
    }
  }
}
