/**
 * The crypto service. A call arrives in {@code http}, {@code logon} names its caller, {@code
 * policy} decides it, {@code keys} supplies the key, {@code ops} performs it and {@code audit}
 * records it before the result leaves. {@code node} starts, unseals and stops all of these.
 */
@NullMarked
package io.countersign.service.internal;

import org.jspecify.annotations.NullMarked;
