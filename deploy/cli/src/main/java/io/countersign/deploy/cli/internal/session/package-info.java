/**
 * A requester's connection to the coordinator ({@link Session}), and the reporting of a signing
 * request's progress and outcome.
 */
@NullMarked
package io.countersign.deploy.cli.internal.session;

import org.jspecify.annotations.NullMarked;
