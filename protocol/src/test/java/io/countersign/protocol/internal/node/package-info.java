/** Tests of the shared node runtime, and {@link Handlers}, which the roles' tests use too. */
package io.countersign.protocol.internal.node;
