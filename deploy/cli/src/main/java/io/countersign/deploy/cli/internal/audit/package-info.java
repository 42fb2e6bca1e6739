/** The {@code audit} commands, which check audit logs and extract evidence offline. */
@NullMarked
package io.countersign.deploy.cli.internal.audit;

import org.jspecify.annotations.NullMarked;
