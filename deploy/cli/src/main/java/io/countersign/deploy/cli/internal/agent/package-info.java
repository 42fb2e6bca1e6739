/**
 * The commands with which a node's operator manages the accounts of its web console. They work on
 * the key store's folder, so they run on the node's machine.
 */
@NullMarked
package io.countersign.deploy.cli.internal.agent;

import org.jspecify.annotations.NullMarked;
