package io.countersign.deploy.fuzz;

import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The fixture shared by all fuzz targets: a small ring, a document and a request for it. */
@SuppressWarnings("TimeInStaticInitializer") // The test rings are made at the real time.
public final class Scene {
  public static final TestRing MEMORY = TestRing.of(2, 3, 2, 2);
  public static final Ring RING = MEMORY.ring();
  public static final Instant NOW = Instant.ofEpochSecond(Instant.now().getEpochSecond());
  public static final Clock CLOCK = Clock.fixed(NOW, ZoneOffset.UTC);
  public static final byte[] DOCUMENT = "Pay the bearer.".getBytes(StandardCharsets.UTF_8);
  public static final SignedRequest REQUEST = request("parallel");

  private Scene() {}

  public static SignedRequest request(String mode) {
    return MEMORY.request(DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, mode, NOW);
  }

  /** Signs an arbitrary payload as the requester. */
  public static String byRequester(String type, byte[] payload) {
    return by(TestRing.REQUESTER, type, payload);
  }

  public static String by(String party, String type, byte[] payload) {
    var key = MEMORY.identity(party);
    return Jws.sign("ES256", type, key.publicKey().serial(), payload, key::sign).text();
  }

  /**
   * Wraps a payload with a well-formed but invalid signature, for code that parses before it
   * verifies.
   */
  public static String unsigned(String algorithm, String type, String serial, byte[] payload) {
    return Jws.unsigned(algorithm, type, serial, payload).with(new byte[64]).text();
  }

  public static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Returns a ZIP archive of files by name. */
  public static byte[] zip(Map<String, byte[]> files) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      for (Map.Entry<String, byte[]> file : new TreeMap<>(files).entrySet()) {
        zip.putNextEntry(new ZipEntry(file.getKey()));
        zip.write(file.getValue());
      }
    }
    return bytes.toByteArray();
  }

  public static String base64(byte[] octets) {
    return Base64.getEncoder().encodeToString(octets);
  }
}
