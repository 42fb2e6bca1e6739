/**
 * The JCA provider, {@link io.countersign.jca.CountersignProvider}. These are the only classes at
 * the top level of {@code countersign-jca.jar}, so they use nothing but the JDK.
 */
@NullMarked
package io.countersign.jca;

import org.jspecify.annotations.NullMarked;
