/**
 * {@code countersign service}: the commands of a crypto service's operators. {@code ServiceTarget}
 * finds the service, and {@code AdminClient} calls it as the ring's requester.
 */
@NullMarked
package io.countersign.deploy.cli.internal.service;

import org.jspecify.annotations.NullMarked;
