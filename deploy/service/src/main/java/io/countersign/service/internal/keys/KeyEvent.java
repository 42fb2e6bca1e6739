package io.countersign.service.internal.keys;

/**
 * An act on a key, reported before it takes effect. If two servers race, or the store fails, a
 * reported act may not happen.
 *
 * @param action {@code create}, {@code import}, {@code activate}, {@code rewrap} or {@code export}
 * @param by the caller or operator that caused it, or {@code schedule}; empty for the service
 *     itself
 */
public record KeyEvent(String action, String label, String uid, String mechanism, String by) {}
