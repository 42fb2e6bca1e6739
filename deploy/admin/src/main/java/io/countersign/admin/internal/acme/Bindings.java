package io.countersign.admin.internal.acme;

import io.countersign.client.ca.internal.acme.AccountKey;
import io.countersign.client.ca.internal.acme.AcmeException;
import io.countersign.client.ca.internal.acme.AcmeMessage;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.tls.Secrets;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * External account bindings (RFC 8555, section 7.3.4). A binding's id states when it expires, and
 * its key is derived from the server's secret, so none is stored. The id becomes the account's,
 * which spends it.
 */
public record Bindings(Octets secret) {
  private static final Duration VALIDITY = Duration.ofDays(30);
  private static final int TIME_DIGITS = 10;
  private static final SecureRandom RANDOM = new SecureRandom();

  /** What a client is given. */
  public record Binding(String kid, String hmacKey) {}

  /** Reads the secret in a server's directory, and creates it at first. */
  public static Bindings in(Path folder) throws IOException {
    return new Bindings(Octets.of(Secrets.octets(secretFile(folder, "bindings.secret"))));
  }

  static Path secretFile(Path folder, String name) throws IOException {
    Path file = PrivateFiles.folder(folder).resolve(name);
    if (Files.notExists(file)) {
      PrivateFiles.replace(file, random(32).hex());
    }
    return file;
  }

  static Octets random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return Octets.of(bytes);
  }

  public Binding issue(Instant now) {
    while (true) {
      String id = "%010x".formatted(now.plus(VALIDITY).getEpochSecond()) + random(11).hex();
      String key = AcmeMessage.base64(key(id));
      // A command line would take a leading dash for an option.
      if (!key.startsWith("-")) {
        return new Binding(id, key);
      }
    }
  }

  /** Verifies the binding in a request for a new account, and returns its id. */
  String verify(AcmeMessage binding, String url, AccountKey account, Instant now) {
    String id = binding.header("kid");
    if (!id.matches("[0-9a-f]{32}")
        || !binding.hasMac(key(id))
        || Long.parseLong(id.substring(0, TIME_DIGITS), 16) < now.getEpochSecond()) {
      throw AcmeException.unauthorized(
          "the external account binding is wrong or has expired: get one from 'countersign serve acme --new-binding'");
    }
    if (!binding.header("url").equals(url)
        || !binding.header("nonce").isEmpty()
        || !AccountKey.parse(binding.payload().toString())
            .thumbprint()
            .equals(account.thumbprint())) {
      throw AcmeException.malformed(
          "the external account binding must name this URL and key, and no nonce");
    }
    return id;
  }

  private byte[] key(String id) {
    try {
      Mac mac = Mac.getInstance("HmacSHA512");
      mac.init(new SecretKeySpec(secret.toByteArray(), mac.getAlgorithm()));
      return mac.doFinal(id.getBytes(StandardCharsets.US_ASCII));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks HMAC with SHA-512", e);
    }
  }

  @Override
  public String toString() {
    return "Bindings";
  }
}
