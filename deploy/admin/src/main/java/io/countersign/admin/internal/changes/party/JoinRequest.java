package io.countersign.admin.internal.changes.party;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.ceremony.HashWords;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.MayLack;
import io.countersign.protocol.internal.record.KeyProof;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A party's request to join a ring, signed with its new identity key. That proves possession, but
 * not who made it: people establish that by comparing its {@link #words}.
 *
 * @param v version, 1
 * @param party the entry that the record is to list
 * @param api a coordinator's API address, or where a guarded device or service listens for
 *     heartbeats; otherwise empty
 * @param token true if the party says that its keys are under a token; otherwise absent
 */
@MayLack("token")
public record JoinRequest(
    int v,
    RingRecord.PartyEntry party,
    String api,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean token) {
  public static final int VERSION = 1;
  private static final String TYPE = "countersign-join+jws";
  private static final String CHECK = "join";
  private static final int MAX_CHARS = 16 * 1024;
  private static final Pattern ADDRESS =
      Pattern.compile("([A-Za-z0-9._-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}]):[0-9]{1,5}");

  /** Creates the request of a party whose keys are plain files. */
  public JoinRequest(int v, RingRecord.PartyEntry party, String api) {
    this(v, party, api, null);
  }

  public boolean hasToken() {
    return Boolean.TRUE.equals(token);
  }

  public String name() {
    return party.name();
  }

  public Role role() {
    return Role.ofLabel(party.role());
  }

  /** Returns the compact JWS. */
  public String sign(IdentitySigner identity) {
    return Jws.sign("ES256", TYPE, identity.publicKey().serial(), Json.write(this), identity::sign)
        .text();
  }

  /**
   * Returns the words to compare aloud. They cover the name, role, addresses and all three keys.
   */
  public String words() {
    return String.join("-", HashWords.of(Octets.of(Json.write(this)).sha256()));
  }

  /**
   * Reads and verifies a file. White space is ignored, because mail programs wrap lines.
   *
   * @throws AdminException if it is not a join request, or was altered
   */
  public static JoinRequest read(Path file) throws IOException {
    try {
      return verified(MailedFile.compact(file, MAX_CHARS));
    } catch (EvidenceException | IllegalArgumentException e) {
      throw new AdminException(
          Reason.INTEGRITY,
          file
              + " is not an intact join request ("
              + e.getMessage()
              + "): get the file that 'countersign node new' wrote");
    }
  }

  static JoinRequest verified(String text) {
    Jws jws = Jws.parse(text, TYPE, MAX_CHARS);
    byte[] payload = jws.payload().toByteArray();
    Json.version(CHECK, payload, VERSION);
    JoinRequest request = Json.read(CHECK, payload, JoinRequest.class);
    RingRecord.PartyEntry entry = request.party();
    Ring.Party party =
        new Ring.Party(
            Name.require("party", entry.name()),
            request.role(),
            entry.address(),
            RecordKeys.identity(entry.identity()),
            RecordKeys.agreement(entry.name(), entry.agreement()),
            RecordKeys.certificate(entry.name(), entry.tls()),
            Optional.empty(),
            false);
    jws.verify("ES256", party.serial(), party::verify, "join:signature");
    if (request.v() != VERSION
        || entry.revoked()
        || !entry.formerTls().isEmpty()
        || !KeyProof.isIn(party.tls(), party)) {
      throw new EvidenceException(
          CHECK, "it is not the entry of a new member with its own TLS key");
    }
    requireAddresses(request.role(), entry.address(), request.api());
    return request;
  }

  /**
   * Checks that a party has exactly the addresses that its role needs.
   *
   * @throws IllegalArgumentException otherwise
   */
  static void requireAddresses(Role role, String address, String api) {
    if (address.isEmpty() != (role == Role.REQUESTER)) {
      throw new IllegalArgumentException(
          "every node needs --address HOST:PORT, and a requester has none");
    }
    if (role != Role.DEVICE
        && role != Role.SERVICE
        && api.isEmpty() == (role == Role.COORDINATOR)) {
      throw new IllegalArgumentException(
          "a coordinator needs --api HOST:PORT, and no other role has one");
    }
    Stream.of(address, api).filter(text -> !text.isEmpty()).forEach(JoinRequest::endpoint);
  }

  /**
   * Parses an address.
   *
   * @throws IllegalArgumentException unless it is a host name or IP address and a port
   */
  public static Endpoint endpoint(String text) {
    if (!ADDRESS.matcher(text).matches() || !Endpoint.parse(text).toString().equals(text)) {
      throw new IllegalArgumentException(
          "an address is HOST:PORT, such as node1.example.org:7100, got '"
              + Name.printable(text)
              + "'");
    }
    return Endpoint.parse(text);
  }
}
