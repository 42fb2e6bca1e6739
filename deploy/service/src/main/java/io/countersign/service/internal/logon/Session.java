package io.countersign.service.internal.logon;

import io.countersign.service.internal.policy.Caller;
import java.time.Instant;

/**
 * The verified content of a token.
 *
 * @param id stays the same through renewals. It is no secret and may be logged.
 */
public record Session(String id, Caller caller, Instant expires) {}
