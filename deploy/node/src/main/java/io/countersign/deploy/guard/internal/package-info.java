/** Descriptions of guards for the command line. Internal: not part of the supported API. */
@NullMarked
package io.countersign.deploy.guard.internal;

import org.jspecify.annotations.NullMarked;
