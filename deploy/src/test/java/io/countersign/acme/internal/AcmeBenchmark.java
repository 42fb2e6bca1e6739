package io.countersign.acme.internal;

import com.nimbusds.jose.jwk.ECKey;
import com.sun.net.httpserver.HttpServer;
import io.countersign.deploy.tls.UnjudgedTls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The client of benchmarks/acme.sh. Arguments: the port for challenges, the directory URLs of
 * Countersign and pebble, Countersign's server directory and process id, and the number of
 * certificates.
 */
public final class AcmeBenchmark {
  private static final int CLIENTS = 8;
  private static final int ROUNDS = 5;
  private static final int ALONE = 40;
  private static final Map<String, String> WEB_ROOT = new ConcurrentHashMap<>();
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .sslContext(UnjudgedTls.client())
          .executor(Runnable::run)
          .build();
  private static final AtomicInteger NAMES = new AtomicInteger();

  private record Server(String directory, Bindings bindings) {
    /** Returns the milliseconds from each order to its certificate, sorted. */
    double[] obtain(int count) throws Exception {
      double[] times = new double[count];
      ECKey key = AcmeClient.newKey();
      AcmeClient client = null;
      for (int i = 0; i < count; i++) {
        if (i % Accounts.PER_HOUR == 0) {
          client = new AcmeClient(AcmeBenchmark::send, directory);
          client.register(bindings == null ? null : AcmeClient.unlisted(bindings, Instant.now()));
        }
        String host = "n" + NAMES.incrementAndGet() + ".example.test";
        Map<String, String> csr = AcmeClient.csr(key, host);
        long start = System.nanoTime();
        client.obtain(host, csr, WEB_ROOT);
        times[i] = (System.nanoTime() - start) / 1e6;
      }
      Arrays.sort(times);
      return times;
    }

    double rate(int count, ExecutorService threads) throws Exception {
      long start = System.nanoTime();
      for (Future<double[]> one :
          threads.invokeAll(
              Collections.<Callable<double[]>>nCopies(CLIENTS, () -> obtain(count / CLIENTS)))) {
        one.get();
      }
      return count * 1e9 / (System.nanoTime() - start);
    }
  }

  private AcmeBenchmark() {}

  public static void main(String[] args) throws Exception {
    System.setProperty("sun.net.httpserver.nodelay", "true");
    HttpServer site = AcmeClient.serve(Integer.parseInt(args[0]), WEB_ROOT);
    ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    Server ours = new Server(args[1], Bindings.in(Path.of(args[3])));
    Server pebble = new Server(args[2], null);
    int each = Integer.parseInt(args[5]) / ROUNDS;
    try {
      for (int round = 1; round <= ROUNDS; round++) {
        System.out.printf(
            "round %d, countersign: %.1f certificates/s, alone %.1f ms%n",
            round, ours.rate(each, threads), ours.obtain(ALONE)[ALONE / 2]);
        // pebble gets one client only, since 2.4 can stop answering under several.
        System.out.printf(
            "round %d, pebble: alone %.1f ms%n", round, pebble.obtain(ALONE)[ALONE / 2]);
        System.out.println("  server: " + memory(args[4]));
      }
    } finally {
      threads.shutdownNow();
      site.stop(0);
    }
  }

  private static String memory(String pid) throws IOException {
    String histogram =
        new String(
                new ProcessBuilder("jcmd", pid, "GC.class_histogram")
                    .start()
                    .getInputStream()
                    .readAllBytes(),
                StandardCharsets.US_ASCII)
            .strip();
    return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1)) / 1024
        + " KiB of live heap, "
        + Files.readAllLines(Path.of("/proc", pid, "status")).stream()
            .filter(line -> line.startsWith("VmRSS"))
            .findAny()
            .orElseThrow();
  }

  private static AcmeClient.Response send(String url, byte[] body) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofMinutes(1));
    if (body != null) {
      request
          .header("Content-Type", "application/jose+json")
          .POST(HttpRequest.BodyPublishers.ofByteArray(body));
    }
    HttpResponse<byte[]> answer =
        HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    return new AcmeClient.Response(
        answer.statusCode(), name -> answer.headers().firstValue(name).orElse(null), answer.body());
  }
}
