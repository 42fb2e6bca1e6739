/**
 * The full client of the coordinators' HTTP API. {@link io.countersign.deploy.client.Signing} asks
 * for a signature and verifies it, {@link io.countersign.deploy.client.Inbox} is the approver's
 * side, and {@link io.countersign.deploy.client.ApiClient} has one method for each route. A program
 * that only signs can use {@code io.countersign.client}, which needs no Akka.
 */
@NullMarked
package io.countersign.deploy.client;

import org.jspecify.annotations.NullMarked;
