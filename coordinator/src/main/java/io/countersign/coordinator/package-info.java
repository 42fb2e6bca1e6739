/**
 * The coordinator: accepts requests, collects approvals, has devices sign, combines their values,
 * and hands out only signatures that it has verified (I4). It holds no share and has no authority:
 * every device repeats all checks.
 *
 * <p>This package holds the guardian actor and its settings; start at {@link
 * io.countersign.coordinator.Coordinator}. Its views, such as {@code StatusView}, are in the module
 * {@code deploy/assessment}. {@code http} is the API, and {@code journal} and {@code shared} are
 * the embedded and PostgreSQL journals. Each {@code internal} package uses only those listed before
 * it: {@code support}, {@code health}, {@code event}, {@code combine}, {@code request} (the state
 * machine, with its transition table in {@code RequestCore}), {@code status}, {@code token}, {@code
 * notice}, {@code node} and {@code entity}.
 */
@NullMarked
package io.countersign.coordinator;

import org.jspecify.annotations.NullMarked;
