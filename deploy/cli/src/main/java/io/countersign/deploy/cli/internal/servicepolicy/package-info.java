/**
 * The commands for a crypto service's policy. {@code PolicyCommands} examines a file without a
 * ring, and {@code AdminPolicyCommand} puts it into force.
 */
@NullMarked
package io.countersign.deploy.cli.internal.servicepolicy;

import org.jspecify.annotations.NullMarked;
