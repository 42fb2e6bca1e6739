/**
 * The operators' API and pages. All of it works while the service is sealed, except acts on keys.
 *
 * <ul>
 *   <li>{@link AdminRoutes} lists the routes. {@code Gate} authenticates each call, checks the
 *       caller's roles against its {@code Act}, and audits it.
 *   <li>{@code SignIn} turns a password and a second factor into a session. {@code Enrolments}
 *       stores invitations and factors.
 *   <li>{@code KeyActs} lists, rotates, exports and imports keys. {@link Calls} has the bodies.
 * </ul>
 */
@NullMarked
package io.countersign.service.internal.admin;

import org.jspecify.annotations.NullMarked;
