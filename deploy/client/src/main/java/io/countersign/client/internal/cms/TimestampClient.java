package io.countersign.client.internal.cms;

import io.countersign.client.ClientException;
import io.countersign.client.internal.http.Proxies;
import io.countersign.client.internal.http.Retries;
import io.countersign.client.internal.http.WebAddress;
import io.countersign.client.internal.http.WebAnswer;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigInteger;
import java.net.HttpURLConnection;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.bouncycastle.asn1.cmp.PKIFailureInfo;
import org.bouncycastle.asn1.cms.ContentInfo;
import org.bouncycastle.tsp.TSPAlgorithms;
import org.bouncycastle.tsp.TSPException;
import org.bouncycastle.tsp.TimeStampRequest;
import org.bouncycastle.tsp.TimeStampRequestGenerator;
import org.bouncycastle.tsp.TimeStampResponse;
import org.bouncycastle.tsp.TimeStampToken;

/** Gets time stamps from an RFC 3161 authority. Whether to trust it is up to the verifier. */
final class TimestampClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int MAX_ANSWER = 256 * 1024;
  private static final int NONCE_BITS = 64;
  private static final int MAX_REDIRECTS = 5;
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
  private static final Set<Integer> PASSING_FAILURES =
      Set.of(PKIFailureInfo.timeNotAvailable, PKIFailureInfo.systemFailure);
  private static final Map<Integer, String> FAILURES =
      Map.of(
          PKIFailureInfo.badAlg, "it does not take SHA-256",
          PKIFailureInfo.badRequest, "it does not permit the query",
          PKIFailureInfo.badDataFormat, "it cannot read the query",
          PKIFailureInfo.unacceptedPolicy, "it wants a policy to be named",
          PKIFailureInfo.timeNotAvailable, "its clock is not available",
          PKIFailureInfo.systemFailure, "it has a system failure");

  private static final String OTHER_AUTHORITY = "give another --timestamp-url";

  private final SecureRandom random = new SecureRandom();
  private final WebAddress given;

  TimestampClient(String text) {
    given = address(text);
  }

  static WebAddress address(String text) {
    return WebAddress.parse("--timestamp-url", text);
  }

  /**
   * Returns a token for the bytes, signed under the certificate that it carries.
   *
   * @throws ClientException with code {@code timestamp} if the authority gives none; it is a
   *     transient failure only if asking again may help
   */
  ContentInfo stamp(byte[] bytes) throws IOException {
    TimeStampRequestGenerator generator = new TimeStampRequestGenerator();
    generator.setCertReq(true);
    TimeStampRequest request =
        generator.generate(
            TSPAlgorithms.SHA256,
            Octets.of(bytes).sha256().toByteArray(),
            new BigInteger(NONCE_BITS, random));
    TimeStampResponse response = parse(ask(request.getEncoded()));
    TimeStampToken token = response.getTimeStampToken();
    if (token == null) {
      throw rejection(response);
    }
    try {
      response.validate(request);
      return TimestampTokens.verified(token.toCMSSignedData().toASN1Structure(), bytes);
    } catch (TSPException | RuntimeException e) {
      // Bouncy Castle reports a wrong structure with many unchecked types.
      throw lasting("its token is not valid (" + Printable.cause(e) + ")", OTHER_AUTHORITY);
    }
  }

  private TimeStampResponse parse(byte[] answer) {
    try {
      return new TimeStampResponse(answer);
    } catch (IOException | TSPException | RuntimeException | StackOverflowError e) {
      throw lasting(
          "its answer is not an RFC 3161 reply (" + Printable.cause(e) + ")",
          "check that --timestamp-url names the service, and not a web page");
    }
  }

  private ClientException rejection(TimeStampResponse response) {
    int code = response.getFailInfo() == null ? 0 : response.getFailInfo().intValue();
    String text = response.getStatusString();
    String cause =
        "it rejected the query"
            + (FAILURES.containsKey(code) ? ", because " + FAILURES.get(code) : "")
            + (text == null ? "" : " (" + Printable.of(text) + ")");
    return PASSING_FAILURES.contains(code)
        ? outage(cause, Duration.ZERO, /* answered= */ true)
        : lasting(cause, OTHER_AUTHORITY);
  }

  /** Posts the query, and posts it again to the target of each redirect. */
  private byte[] ask(byte[] query) {
    WebAddress at = given;
    for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      String via = redirects == 0 ? "" : "after a redirect to " + Printable.of(at + ", ");
      WebAnswer reply = answer(at, query, via);
      if (reply.status() == HttpURLConnection.HTTP_OK) {
        return reply.body().toByteArray();
      }
      if (!REDIRECTS.contains(reply.status())) {
        throw refusal(via, at, reply);
      }
      at =
          reply
              .location()
              .flatMap(at::redirected)
              .orElseThrow(() ->
                  lasting(
                      via + "it redirects from https to http, or to no valid address",
                      OTHER_AUTHORITY));
    }
    throw lasting("it redirects more than " + MAX_REDIRECTS + " times", OTHER_AUTHORITY);
  }

  private WebAnswer answer(WebAddress at, byte[] query, String via) {
    String hint = Proxies.SYSTEM.hint(at.url());
    try {
      return Retries.BRIEF.of(() -> post(at, query));
    } catch (SSLException e) {
      throw lasting(
          via + "TLS failed (" + Printable.cause(e) + hint + ")",
          "check the URL's scheme and host, and that Java trusts the server's certificate");
    } catch (IOException e) {
      throw outage(
          via + "it does not answer (" + Printable.cause(e) + hint + ")",
          Duration.ZERO,
          /* answered= */ false);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw passing("the call was interrupted");
    }
  }

  private ClientException refusal(String via, WebAddress at, WebAnswer reply) {
    int status = reply.status();
    String cause = via + "it answers with HTTP status " + status + Proxies.SYSTEM.hint(at.url());
    if (status == HttpURLConnection.HTTP_PROXY_AUTH) {
      return lasting(cause, "or give the proxy's USER:PASSWORD@ before its host");
    }
    if (reply.isTransient()) {
      return outage(cause, reply.pause(Instant.now()), /* answered= */ true);
    }
    if (status != HttpURLConnection.HTTP_UNAUTHORIZED
        && status != HttpURLConnection.HTTP_FORBIDDEN) {
      return lasting(cause, "check the path in --timestamp-url");
    }
    if (at.authorization().isPresent()) {
      return lasting(cause, "correct the user name and password in --timestamp-url");
    }
    return lasting(
        cause,
        via.isEmpty()
            ? "if it wants a login, write USER:PASSWORD@ before the host in --timestamp-url"
            : "a user name and password are not passed on to another origin: if you trust that"
                + " address, give it with the login as --timestamp-url");
  }

  private WebAnswer post(WebAddress at, byte[] query) throws IOException {
    HttpURLConnection http = Proxies.SYSTEM.open(at.url(), TIMEOUT);
    try {
      http.setInstanceFollowRedirects(false);
      http.setRequestProperty("Content-Type", "application/timestamp-query");
      http.setRequestProperty("Accept", "application/timestamp-reply, */*");
      at.authorization().ifPresent(login -> http.setRequestProperty("Authorization", login));
      http.setDoOutput(true);
      try (OutputStream out = http.getOutputStream()) {
        out.write(query);
      }
      int status = http.getResponseCode();
      if (status != HttpURLConnection.HTTP_OK) {
        return new WebAnswer(
            status,
            Optional.ofNullable(http.getHeaderField("Location")),
            Optional.ofNullable(http.getHeaderField("Retry-After")),
            Octets.EMPTY);
      }
      try (InputStream in = http.getInputStream()) {
        byte[] body = in.readNBytes(MAX_ANSWER + 1);
        if (body.length > MAX_ANSWER) {
          throw lasting("its answer has more than 256 KiB", OTHER_AUTHORITY);
        }
        return new WebAnswer(status, Optional.empty(), Optional.empty(), Octets.of(body));
      }
    } finally {
      http.disconnect();
    }
  }

  private ClientException outage(String cause, Duration retryAfter, boolean answered) {
    ClientException failure = passing(cause);
    failure.initCause(new TimestampRetries.Outage(cause, retryAfter, answered));
    return failure;
  }

  private ClientException passing(String cause) {
    return failure(0, cause, "correct --timestamp-url, or try again when the authority is back");
  }

  private ClientException lasting(String cause, String step) {
    return failure(HttpURLConnection.HTTP_BAD_GATEWAY, cause, step);
  }

  private ClientException failure(int status, String cause, String step) {
    return new ClientException(
        "timestamp", status, "no time stamp from %s: %s; %s".formatted(given, cause, step));
  }
}
