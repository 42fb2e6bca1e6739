/**
 * Test programs that run rings of real processes with test builds: nodes that crash at each log
 * write, a lying device, and hostile coordinators.
 */
@NullMarked
package io.countersign.deploy.crash;

import org.jspecify.annotations.NullMarked;
