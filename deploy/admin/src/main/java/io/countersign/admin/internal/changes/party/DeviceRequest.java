package io.countersign.admin.internal.changes.party;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.protocol.ceremony.HashWords;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * A device's request to join a ring.
 *
 * @param nodes the verified requests of the device, and of its message server or of the other
 *     parties of its site or laptop
 * @param chain the manufacturer's certificates of the device's identity key, DER in hex
 */
public record DeviceRequest(List<JoinRequest> nodes, List<String> chain) {
  private static final int VERSION = 1;
  private static final String TYPE = "countersign-device-join";
  private static final String CHECK = "join";
  private static final int MAX_CHARS = 128 * 1024;
  private static final List<List<Role>> SHAPES =
      List.of(
          List.of(Role.DEVICE),
          List.of(Role.DEVICE, Role.MESSAGE_SERVER),
          List.of(Role.DEVICE, Role.COORDINATOR, Role.REQUESTER),
          List.of(Role.DEVICE, Role.HEARTBEAT),
          List.of(Role.DEVICE, Role.HEARTBEAT, Role.COORDINATOR),
          List.of(Role.DEVICE, Role.HEARTBEAT, Role.AGENTS),
          List.of(Role.DEVICE, Role.HEARTBEAT, Role.COORDINATOR, Role.AGENTS));

  /**
   * The file. It has no signature of its own: each request has one, the chain names the device's
   * key, and the words cover all of it.
   */
  private record Stored(int v, String type, List<String> requests, List<String> chain) {}

  /** Returns the file for these signed join requests. */
  public static Octets encode(List<String> requests, List<String> chain) {
    return Octets.of(Json.write(new Stored(VERSION, TYPE, requests, chain)));
  }

  /**
   * Reads and verifies a file. White space is ignored, because mail programs wrap lines.
   *
   * @throws AdminException if it is not a device's join request, or was altered
   */
  public static DeviceRequest read(Path file) throws IOException {
    try {
      return decode(MailedFile.compact(file, MAX_CHARS).getBytes(StandardCharsets.UTF_8));
    } catch (EvidenceException | IllegalArgumentException e) {
      throw new AdminException(
          Reason.INTEGRITY,
          "%s is not an intact join request of a device (%s): get the file that 'countersign ring join --device' or '--site' wrote"
              .formatted(file, e.getMessage()));
    }
  }

  public static DeviceRequest decode(byte[] json) {
    Json.version(CHECK, json, VERSION);
    Stored stored = Json.read(CHECK, json, Stored.class);
    List<JoinRequest> nodes = stored.requests().stream().map(JoinRequest::verified).toList();
    List<Role> roles = nodes.stream().map(JoinRequest::role).toList();
    boolean fits =
        SHAPES.contains(roles)
            && nodes.stream()
                .allMatch(one -> one.name().equals(nodes.get(0).name() + suffix(one.role())));
    if (stored.v() != VERSION || !stored.type().equals(TYPE) || !fits) {
      throw new EvidenceException(CHECK, "it is not of one device and the nodes of its name");
    }
    return new DeviceRequest(nodes, stored.chain());
  }

  private static String suffix(Role role) {
    return switch (role) {
      case MESSAGE_SERVER -> Ring.MESSAGE_SERVER_SUFFIX;
      case HEARTBEAT -> RingSites.SOURCE_SUFFIX;
      case COORDINATOR -> RingSites.COORDINATOR_SUFFIX;
      case AGENTS -> RingSites.APPROVERS_SUFFIX;
      case REQUESTER -> Laptop.REQUESTER_SUFFIX;
      default -> "";
    };
  }

  /** Returns true if these are the first bytes of such a file. */
  public static boolean begins(Octets start) {
    return new String(start.toByteArray(), StandardCharsets.US_ASCII).contains(TYPE);
  }

  public JoinRequest device() {
    return nodes.get(0);
  }

  public String name() {
    return device().name();
  }

  /** Returns the words to compare aloud. They cover all names, addresses, keys and certificates. */
  public String words() {
    return String.join("-", HashWords.of(Octets.of(Json.write(this)).sha256()));
  }
}
