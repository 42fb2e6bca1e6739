package io.countersign.client.ca;

import java.math.BigInteger;
import java.time.Instant;

/** An entry of a CRL. */
public record Revocation(BigInteger serial, Instant time, RevocationReason reason) {}
