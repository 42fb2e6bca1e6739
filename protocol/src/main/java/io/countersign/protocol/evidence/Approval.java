package io.countersign.protocol.evidence;

/**
 * One agent's approval of one request for one device. It names no attempt, so it stays valid when a
 * failed device is replaced in the signer set.
 *
 * @param v version, 1
 * @param request id of the request, 64 hex digits
 * @param device name of the device
 * @param deviceSerial serial of the device's identity key, 32 hex digits
 * @param digest hash of the document, lower-case hex
 * @param key name of the key
 * @param purpose the request's purpose
 * @param agent name of the agent
 * @param issued epoch seconds
 * @param expires epoch seconds
 */
public record Approval(
    int v,
    String request,
    String device,
    String deviceSerial,
    String digest,
    String key,
    String purpose,
    String agent,
    long issued,
    long expires) {
  public static final String TYPE = "countersign-approval+jws";
  public static final int VERSION = 1;

  public Approval {
    check(v == VERSION, "version " + v + ", this program knows " + VERSION);
    check(Hex.spells(request, 32), "request id must be 32 bytes in lower-case hex");
    Name.require("device", device);
    check(Hex.spells(deviceSerial, 16), "device serial must be 16 bytes in lower-case hex");
    check(Hex.spells(digest, 1, 64), "digest must be lower-case hex");
    Name.require("key", key);
    Name.require("purpose", purpose);
    Name.require("agent", agent);
    check(
        issued > 0 && expires > issued && expires <= SigningRequest.LAST_SECOND,
        "validity must be positive and end before the year 10000");
  }

  private static void check(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("approval", detail);
    }
  }
}
