package io.countersign.deploy.cli.internal.sign;

import io.countersign.protocol.offline.Findings;
import java.util.List;

/**
 * What evidence shows, for programs.
 *
 * @param ring name of the ring
 * @param record number of its record that was in force
 * @param genesis SHA-256 of its record number 0, hex
 * @param request id of the request, hex
 * @param released when the signature was given out, seconds since 1970, by the clock of {@code
 *     coordinator}
 */
record EvidenceView(
    String ring,
    long record,
    String genesis,
    String request,
    String requester,
    String name,
    String key,
    String algorithm,
    String mode,
    List<Findings.Device> devices,
    String coordinator,
    long released) {
  static EvidenceView of(Findings found) {
    return new EvidenceView(
        found.ring(),
        found.ringRecord(),
        found.genesis().hex(),
        found.requestId().hex(),
        found.request().requester(),
        found.request().name(),
        found.request().key(),
        found.request().alg(),
        found.mode(),
        found.devices(),
        found.coordinator(),
        found.at().getEpochSecond());
  }
}
