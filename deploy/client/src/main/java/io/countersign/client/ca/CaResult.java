package io.countersign.client.ca;

import io.countersign.client.RequestStatus;
import java.util.Optional;

/**
 * The result of running a {@link CaOperation}.
 *
 * @param value present if the operation is finished; its signatures are verified
 * @param status the state of the request; empty if nothing had to be signed
 */
public record CaResult<T>(Optional<T> value, Optional<RequestStatus> status) {}
