package io.countersign.service.internal.keys;

/**
 * An engine as operators see it.
 *
 * @param fingerprint hexadecimal; empty for the built-in engine and while an engine is unreachable
 * @param problem the reason why the engine is not used; empty if it is
 * @param uses the number of operations since the service was unsealed
 */
public record EngineStatus(
    String name, String kind, String fingerprint, String problem, long uses) {}
