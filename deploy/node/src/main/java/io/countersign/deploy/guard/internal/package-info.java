/** Storage of the webhook signing key. Not part of the public API. */
@NullMarked
package io.countersign.deploy.guard.internal;

import org.jspecify.annotations.NullMarked;
