/**
 * {@code PrivateFolder}: the durable JSON files that a node shares with its operator's commands.
 */
@NullMarked
package io.countersign.agent.internal.folder;

import org.jspecify.annotations.NullMarked;
