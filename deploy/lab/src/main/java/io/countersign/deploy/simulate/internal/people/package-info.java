/**
 * A ring of people. {@code Approvers} decide, {@code Membership} changes the configuration, {@code
 * ReplayingCoordinator} reuses old approvals, and {@code PeopleChecker} judges each result by a
 * {@code Roster}.
 */
@NullMarked
package io.countersign.deploy.simulate.internal.people;

import org.jspecify.annotations.NullMarked;
