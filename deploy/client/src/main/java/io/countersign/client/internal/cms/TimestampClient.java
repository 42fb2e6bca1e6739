package io.countersign.client.internal.cms;

import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigInteger;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import org.bouncycastle.asn1.cms.ContentInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cms.jcajce.JcaSimpleSignerInfoVerifierBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.tsp.TSPAlgorithms;
import org.bouncycastle.tsp.TSPException;
import org.bouncycastle.tsp.TimeStampRequest;
import org.bouncycastle.tsp.TimeStampRequestGenerator;
import org.bouncycastle.tsp.TimeStampResponse;
import org.bouncycastle.tsp.TimeStampToken;

/** Gets time stamps from an RFC 3161 authority. Whether to trust it is up to the verifier. */
final class TimestampClient {
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final int MAX_ANSWER = 256 * 1024;
  private static final int NONCE_BITS = 64;

  private final SecureRandom random = new SecureRandom();
  private final URI url;

  TimestampClient(String text) {
    try {
      url = new URI(text);
    } catch (URISyntaxException e) {
      throw notHttp();
    }
    if (url.getHost() == null || !String.valueOf(url.getScheme()).matches("https?")) {
      throw notHttp();
    }
  }

  private static FormatException notHttp() {
    return new FormatException("--timestamp-url takes a URL that begins with http:// or https://");
  }

  /**
   * Returns a token for the bytes, signed under the certificate that it carries.
   *
   * @throws ClientException with code {@code timestamp} if the authority gives none
   */
  ContentInfo stamp(byte[] bytes) {
    TimeStampRequestGenerator generator = new TimeStampRequestGenerator();
    generator.setCertReq(true);
    TimeStampRequest request =
        generator.generate(
            TSPAlgorithms.SHA256,
            Octets.of(bytes).sha256().toByteArray(),
            new BigInteger(NONCE_BITS, random));
    try {
      TimeStampResponse response = new TimeStampResponse(post(request.getEncoded()));
      response.validate(request);
      TimeStampToken token = response.getTimeStampToken();
      if (token == null) {
        throw new TSPException("it refused: " + response.getStatusString());
      }
      X509CertificateHolder certificate =
          token.getCertificates().getMatches(null).stream()
              .filter(token.getSID()::match)
              .findFirst()
              .orElseThrow(() -> new TSPException("its token lacks its certificate"));
      token.validate(new JcaSimpleSignerInfoVerifierBuilder().build(certificate));
      return token.toCMSSignedData().toASN1Structure();
    } catch (IOException
        | TSPException
        | CertificateException
        | OperatorCreationException
        | RuntimeException e) {
      // Bouncy Castle reports a wrong structure with many unchecked types.
      throw new ClientException(
          "timestamp",
          0,
          "no time stamp from %s (%s): run the same command again; approvals are kept"
              .formatted(url.getHost(), Name.printable(String.valueOf(e.getMessage()))));
    }
  }

  private byte[] post(byte[] query) throws IOException {
    HttpURLConnection http = (HttpURLConnection) url.toURL().openConnection();
    try {
      http.setConnectTimeout(TIMEOUT_MILLIS);
      http.setReadTimeout(TIMEOUT_MILLIS);
      http.setInstanceFollowRedirects(false);
      http.setRequestProperty("Content-Type", "application/timestamp-query");
      http.setDoOutput(true);
      try (OutputStream out = http.getOutputStream()) {
        out.write(query);
      }
      if (http.getResponseCode() != HttpURLConnection.HTTP_OK) {
        throw new IOException("HTTP status " + http.getResponseCode());
      }
      try (InputStream in = http.getInputStream()) {
        return in.readNBytes(MAX_ANSWER);
      }
    } finally {
      http.disconnect();
    }
  }
}
