/** The {@code node} commands, which run and repair a single node. */
@NullMarked
package io.countersign.deploy.cli.internal.node;

import org.jspecify.annotations.NullMarked;
