package io.countersign.deploy.cli.internal.sign;

import io.countersign.protocol.offline.Findings;
import java.util.List;

/**
 * The JSON form of verified evidence.
 *
 * @param ring name of the ring
 * @param record number of the configuration record that was current at signing time
 * @param genesis SHA-256 of configuration record 0, in hex
 * @param request id of the request, in hex
 * @param released release time of the signature in epoch seconds, by the clock of {@code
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
