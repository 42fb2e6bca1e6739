/**
 * The server side of the web console, on an approvers' node and under {@code countersign serve
 * console}.
 *
 * <p>{@code ConsoleRoutes} lists the routes. {@code NodeRelays} passes sealed calls to coordinators
 * and desks, each an {@code Upstream}. {@code Rendering} describes documents, records and evidence,
 * under the {@code VerifiedRecords}. {@code NodeConsole} joins them to a node's key store, and
 * {@code LocalConsole} to a node elsewhere.
 */
@NullMarked
package io.countersign.deploy.console.internal;

import org.jspecify.annotations.NullMarked;
