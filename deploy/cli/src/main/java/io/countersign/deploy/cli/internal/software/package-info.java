/**
 * The builds of a ring. {@code SoftwareCommand} proposes them for the record, as {@code
 * SoftwareChange} works them out from a {@code Tarball} and the {@code RunningBuilds}.
 */
@NullMarked
package io.countersign.deploy.cli.internal.software;

import org.jspecify.annotations.NullMarked;
