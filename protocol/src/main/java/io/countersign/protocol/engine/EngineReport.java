package io.countersign.protocol.engine;

/**
 * The status of one engine, as a node reports it.
 *
 * @param name {@code openssl}, {@code conscrypt} or {@code java}
 * @param usable true if the engine loaded and passed its self-test
 * @param reason the library that a usable engine runs on, or why an unusable one is skipped
 */
public record EngineReport(String name, boolean usable, String reason) {}
