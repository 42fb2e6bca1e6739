package io.countersign.deploy.sites;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.client.ClientException;
import io.countersign.client.CountersignClient;
import io.countersign.client.SigningOptions;
import io.countersign.client.SigningResult;
import io.countersign.client.ToBeSigned;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/**
 * Signs one document after another under a grant, for {@code sites-distance.sh}. It prints the
 * milliseconds that each took, and fails if one is not signed within five minutes.
 */
public final class SteadySigner {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private SteadySigner() {}

  /** Takes a client.conf, the most documents, and a file that ends the run once it exists. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    int most = Integer.parseInt(arguments[1]);
    try (CountersignClient client = CountersignClient.open(Path.of(arguments[0]))) {
      for (int i = 0; i < most && !Files.exists(Path.of(arguments[2])); i++) {
        Instant start = Instant.now();
        sign(client, "asked for at " + start, start.plus(LIMIT));
        System.out.println(Duration.between(start, Instant.now()).toMillis());
        Thread.sleep(PAUSE.toMillis());
      }
    }
  }

  private static void sign(CountersignClient client, String text, Instant end)
      throws IOException, InterruptedException {
    ToBeSigned document =
        ToBeSigned.read(
            "steady.txt",
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
            new ByteArrayInputStream(text.getBytes(UTF_8)));
    while (Instant.now().isBefore(end)) {
      try {
        SigningResult result =
            client.sign("main", document, SigningOptions.DEFAULT.withGrant("any"), LIMIT);
        if (result.signature().isEmpty()) {
          throw new IllegalStateException("not signed: " + result.status());
        }
        return;
      } catch (ClientException e) {
        if (!e.transientFailure()) {
          throw e;
        }
        System.err.println(Instant.now() + " " + e.getMessage());
        Thread.sleep(PAUSE.toMillis());
      }
    }
    throw new IllegalStateException("no coordinator served for " + LIMIT);
  }
}
