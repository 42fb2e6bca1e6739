/** Vectors that hold the console's page to the behavior of the Java code. */
@NullMarked
package io.countersign.agent.page;

import org.jspecify.annotations.NullMarked;
