/**
 * The full client of the coordinators' HTTP API. {@link io.countersign.deploy.client.ApiClient} has
 * one method for each route, and {@link io.countersign.deploy.client.Inbox} is the approver's side.
 * A program that signs uses {@code io.countersign.client}, which needs no Akka.
 */
@NullMarked
package io.countersign.deploy.client;

import org.jspecify.annotations.NullMarked;
