/** {@code countersign timestamp}: a time-stamping authority on a key of the ring. */
@NullMarked
package io.countersign.deploy.cli.internal.timestamp;

import org.jspecify.annotations.NullMarked;
