/**
 * A ring's whole administration, which {@code Life} draws from its {@code Founding} on. {@code
 * Staffing}, {@code Keeping} and {@code Crls} are its events; {@code Administrator}, {@code
 * Requester}, {@code People}, {@code Machines} and {@code HostileCoordinator} act; {@code
 * LifeChecker} judges.
 */
@NullMarked
package io.countersign.deploy.simulate.internal.life;

import org.jspecify.annotations.NullMarked;
