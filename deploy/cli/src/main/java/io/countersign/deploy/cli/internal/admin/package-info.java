/**
 * The {@code admin} commands. Each describes a change, which {@code RingUpdater} turns into the
 * next configuration record and has signed with the admin key.
 */
@NullMarked
package io.countersign.deploy.cli.internal.admin;

import org.jspecify.annotations.NullMarked;
