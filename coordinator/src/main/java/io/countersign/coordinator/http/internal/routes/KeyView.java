package io.countersign.coordinator.http.internal.routes;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.coordinator.internal.status.PolicyDetails;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Family;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The response of {@code GET /v1/keys/{name}}.
 *
 * @param families key id in hex, by sharing family
 * @param algorithms allowed algorithms, by mode
 * @param quorums approvals needed, by device
 * @param imported true if an existing private key was split into shares
 * @param robust true if a wrong partial signature is always detected
 * @param pem SubjectPublicKeyInfo
 * @param settings absent in a ring without an access policy
 */
record KeyView(
    String name,
    String purpose,
    int bits,
    int threshold,
    List<String> devices,
    Map<String, String> families,
    Map<String, List<String>> algorithms,
    Map<String, Integer> quorums,
    boolean digestOnly,
    boolean imported,
    boolean robust,
    String pem,
    @JsonInclude(JsonInclude.Include.NON_NULL) PolicyDetails.@Nullable Settings settings) {

  private static final int LINE = 64;

  static KeyView of(Ring.KeySet key, Ring ring) {
    KeyRecord record = key.record();
    return new KeyView(
        key.name(),
        record.purpose(),
        key.modulusBits(),
        record.threshold(),
        record.devices().stream().map(KeyRecord.Device::name).toList(),
        new TreeMap<>(record.families()),
        new TreeMap<>(record.algorithms()),
        PolicyDetails.quorums(key, ring),
        record.digestOnly(),
        record.imported(),
        key.families().keySet().stream().allMatch(Family::robust),
        pem(key),
        PolicyDetails.exist(ring) ? PolicyDetails.settings(key.name(), ring) : null);
  }

  static String pem(Ring.KeySet key) {
    return pem("PUBLIC KEY", key.verificationKey().getEncoded());
  }

  /** Encodes a PEM block (RFC 7468). */
  static String pem(String label, byte[] der) {
    String body =
        Base64.getMimeEncoder(LINE, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }
}
