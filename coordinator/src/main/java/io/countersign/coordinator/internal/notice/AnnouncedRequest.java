package io.countersign.coordinator.internal.notice;

import io.countersign.coordinator.internal.ca.CrlContext;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A request, with what a listener needs to describe it.
 *
 * @param ring a snapshot of the configuration
 * @param content empty for a digest, and once the request has ended
 * @param crl looks up the context of a revocation list; callable on any thread
 */
public record AnnouncedRequest(
    Ring ring,
    SignedRequest signed,
    Optional<Octets> content,
    Supplier<CompletionStage<CrlContext>> crl) {}
