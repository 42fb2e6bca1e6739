/** The resharings that a run orders, and the checker of their records and shares. */
@NullMarked
package io.countersign.deploy.simulate.internal.reshare;

import org.jspecify.annotations.NullMarked;
