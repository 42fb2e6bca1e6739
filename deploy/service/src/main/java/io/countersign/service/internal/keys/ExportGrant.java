package io.countersign.service.internal.keys;

import java.security.PublicKey;
import java.time.Instant;

/** An entry of the ring's record that lets one version of a label leave for one recipient. */
public record ExportGrant(
    String domain, String label, int version, PublicKey recipient, Instant until) {}
