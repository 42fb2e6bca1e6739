/** The interface through which a module above this one supplies a node role. */
@NullMarked
package io.countersign.deploy.node.internal;

import org.jspecify.annotations.NullMarked;
