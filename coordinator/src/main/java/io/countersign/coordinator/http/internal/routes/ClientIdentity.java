package io.countersign.coordinator.http.internal.routes;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.evidence.internal.request.CardRequests;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Peer;
import io.countersign.web.internal.Request;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.util.Optional;
import java.util.stream.Stream;

/** Identifies the API client by the pinned certificate of its TLS session. */
final class ClientIdentity {
  private static final String UNKNOWN = "unknown";

  private ClientIdentity() {}

  /**
   * Returns the requester's name.
   *
   * @throws Problem {@code not-a-requester} if the certificate is not that of an active requester
   */
  static String requester(Request request, Ring ring) {
    String name = requireRequester(party(request, ring));
    if (JobRequests.identity(ring.policy(), name).isPresent()) {
      throw Problem.notARequester(name + " asks only with an OIDC token");
    }
    return name;
  }

  /**
   * Checks that the name is that of a requester who is not revoked.
   *
   * @throws Problem {@code not-a-requester}
   */
  static void requireRequester(String name, Ring ring) {
    String _ =
        requireRequester(
            ring.party(name)
                .orElseThrow(() -> Problem.notARequester("the ring has no party " + name)));
  }

  static void requireProposer(String name, Ring ring) {
    if (CardRequests.proposer(ring, name).isEmpty()) {
      throw Problem.notARequester(
          name
              + " may not propose: that takes a card that counts for the admin key, and records of version 5");
    }
  }

  private static String requireRequester(Ring.Party party) {
    if (party.revoked()) {
      throw Problem.notARequester(party.name() + " is revoked");
    }
    if (!party.role().submitsRequests()) {
      throw Problem.notARequester(
          party.name() + " is a party of role " + party.role().label() + ", not a requester");
    }
    return party.name();
  }

  /**
   * Returns the name of an approvers' node. Any may serve a console, because no record lists
   * viewers.
   *
   * @throws Problem {@code not-a-console} for any other party
   */
  static String console(Request request, Ring ring) {
    Ring.Party party = party(request, ring);
    if (party.role() != Role.AGENTS || party.revoked()) {
      throw Problem.notAConsole(
          "the overview is for the web console of an approvers' node, and %s is none or is revoked: get an account with 'countersign member account invite NAME --viewer'"
              .formatted(party.name()));
    }
    return party.name();
  }

  /** Returns the client's name for the audit log, whatever its role, or {@code unknown}. */
  static String name(Request request, Ring ring) {
    try {
      return party(request, ring).name();
    } catch (Problem nobody) {
      return UNKNOWN;
    }
  }

  /** True if the caller showed a certificate; the handshake accepts only those of the ring. */
  static boolean hasCertificate(Request request) {
    return !request.peer().certificates().isEmpty();
  }

  /** Returns true if the ring still accepts the party's TLS certificate with this SHA-256. */
  static boolean isTrusted(String name, Octets sha256, Ring ring) {
    return ring.party(name).stream()
        .flatMap(party -> Stream.concat(Stream.of(party.tls()), party.formerTls().stream()))
        .anyMatch(certificate -> sha256.equals(Octets.of(der(certificate)).sha256()));
  }

  private static byte[] der(Certificate certificate) {
    try {
      return certificate.getEncoded();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a certificate of the ring has no encoding", e);
    }
  }

  /** Returns the party whose certificate the caller has shown. */
  static Optional<Ring.Party> party(Peer peer, Ring ring) {
    return peer.certificates().stream().findFirst().flatMap(own -> ring.partyOfTls(der(own)));
  }

  private static Ring.Party party(Request request, Ring ring) {
    return ring.partyOfTls(certificate(request).toByteArray())
        .orElseThrow(
            () -> Problem.notARequester("the certificate belongs to no party of the ring"));
  }

  /**
   * Returns the client's certificate in DER.
   *
   * @throws Problem {@code not-a-requester} if it showed none
   */
  static Octets certificate(Request request) {
    return request.peer().certificates().stream()
        .findFirst()
        .map(own -> Octets.of(der(own)))
        .orElseThrow(() ->
            Problem.notARequester("show a requester's client certificate, or an access token")
                .unauthenticated(Problem.BEARER));
  }
}
