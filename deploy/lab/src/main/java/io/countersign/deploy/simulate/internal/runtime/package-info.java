/** Virtual time, an actor system without threads, and the trace of a run. */
@NullMarked
package io.countersign.deploy.simulate.internal.runtime;

import org.jspecify.annotations.NullMarked;
