package io.countersign.coordinator.http.internal.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.http.HttpSetup;
import io.countersign.protocol.testing.TestRing;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that bad input gets a clear error and does not affect other clients. */
class BadInputIT {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private static final byte[] DOCUMENT = "A will.".getBytes(StandardCharsets.UTF_8);
  private static final int TIMEOUT = 60_000;
  private static final byte[] HEALTH =
      "GET /v1/health HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"
          .getBytes(StandardCharsets.US_ASCII);

  private static ApiFixture api;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    api = new ApiFixture(RING, DOCUMENT, folder);
  }

  @AfterAll
  static void end() throws Exception {
    api.end();
  }

  @Test
  void connectionsThatSayNothingEndAndKeepNobodyOut() throws Exception {
    int most = HttpSetup.Limits.defaults().connections();
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < most + 100; i++) {
        silent.add(new Socket(InetAddress.getLoopbackAddress(), api.port()));
        if (i % 400 == 0) {
          assertThat(said(HEALTH)).contains("\"status\"");
        }
      }
      assertThat(said(HEALTH)).contains("\"status\"");
      silent.get(0).setSoTimeout(TIMEOUT);
      assertThat(ended(silent.get(0))).as("the first of them has ended").isTrue();
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  /** Connections are accepted in order, so the silent ones were served before the last one. */
  @Test
  void aSilentConnectionCostsNoTlsEngine(@TempDir Path folder) throws Exception {
    ApiFixture own = new ApiFixture(RING, DOCUMENT, folder);
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < 300; i++) {
        silent.add(new Socket(InetAddress.getLoopbackAddress(), own.port()));
      }

      assertThat(said(own, HEALTH)).startsWith("HTTP/1.1 ");
      assertThat(own.engines()).isEqualTo(1);
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
      own.end();
    }
  }

  private static boolean ended(Socket socket) throws IOException {
    try {
      while (socket.getInputStream().read() >= 0) {
        // Ignores the TLS closing alert.
      }
      return true;
    } catch (SocketException reset) {
      return true;
    }
  }

  @Test
  void whatIsNoRequestGetsAProblemDocument() throws Exception {
    for (String bad :
        List.of(
            "nonsense without an end, and more of it\r\n\r\n",
            "GET /v1/status HTTP/1.1\r\n\r\n",
            "GET /v1/" + "x".repeat(33_000) + " HTTP/1.1\r\nHost: a\r\n\r\n",
            "GET /v1/status HTTP/1.1\r\nHost: a\r\nX: " + "y".repeat(33_000) + "\r\n\r\n",
            "POST /v1/requests HTTP/1.1\r\nHost: a\r\nContent-Length: -1\r\n\r\n")) {
      String answer = said(bad.getBytes(StandardCharsets.US_ASCII));
      assertThat(answer)
          .as(bad.substring(0, Math.min(60, bad.length())))
          .containsPattern("^HTTP/1.1 (4\\d\\d|501) ")
          .contains("application/problem+json", "\"code\":\"bad-request\"");
    }
  }

  @Test
  void unpacksNothing() throws Exception {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
      byte[] zeros = new byte[1024 * 1024];
      for (int i = 0; i < 100; i++) {
        out.write(zeros);
      }
    }
    String head =
        "POST /v1/requests HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\n"
            + "Content-Encoding: gzip\r\nConnection: close\r\nContent-Length: "
            + packed.size()
            + "\r\n\r\n";
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.write(head.getBytes(StandardCharsets.US_ASCII));
    packed.writeTo(all);

    assertThat(said(all.toByteArray()))
        .startsWith("HTTP/1.1 415")
        .contains("must not be compressed, got gzip");
  }

  @Test
  void aBodyThatIsCutOffHarmsNobody() throws Exception {
    try (Socket socket = requester(api)) {
      socket
          .getOutputStream()
          .write(
              ("POST /v1/requests HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\n"
                      + "Content-Length: 1000\r\n\r\n{\"request\":")
                  .getBytes(StandardCharsets.US_ASCII));
    }
    assertThat(api.send("/v1/requests", api.body(api.request()), "").statusCode()).isEqualTo(202);
  }

  /** Sends raw bytes and returns the response, up to the connection's close or a pause. */
  private static String said(byte[] octets) throws IOException {
    return said(api, octets);
  }

  private static String said(ApiFixture server, byte[] octets) throws IOException {
    try (Socket socket = requester(server)) {
      socket.setSoTimeout(TIMEOUT);
      OutputStream out = socket.getOutputStream();
      out.write(octets);
      out.flush();
      ByteArrayOutputStream said = new ByteArrayOutputStream();
      try {
        socket.getInputStream().transferTo(said);
      } catch (java.net.SocketTimeoutException e) {
        throw new AssertionError("still open after: " + said.toString(StandardCharsets.UTF_8), e);
      }
      return said.toString(StandardCharsets.UTF_8);
    }
  }

  private static Socket requester(ApiFixture server) throws IOException {
    return RING.tls(TestRing.REQUESTER).getSocketFactory().createSocket("127.0.0.1", server.port());
  }
}
