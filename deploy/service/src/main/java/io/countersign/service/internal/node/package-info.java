/** The service as a node. {@code LifeCycle} is what operators drive. */
@NullMarked
package io.countersign.service.internal.node;

import org.jspecify.annotations.NullMarked;
