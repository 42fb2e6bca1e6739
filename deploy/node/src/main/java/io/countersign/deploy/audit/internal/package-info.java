/** Helpers for writing a node's audit log. */
@NullMarked
package io.countersign.deploy.audit.internal;

import org.jspecify.annotations.NullMarked;
