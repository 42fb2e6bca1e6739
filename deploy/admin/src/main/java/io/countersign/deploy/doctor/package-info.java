/**
 * The checks of {@code countersign doctor}, which inspect a ring's files, processes and API and
 * report each problem with its remedy. They change nothing, decrypt no share and work while the
 * ring is down.
 *
 * <p>{@code internal.Examination} is the entry point. It runs {@code MachineCheck}, a {@code
 * NodeCheck} for each node and {@code ServiceCheck}, and returns a tree of {@link Diagnosis}.
 */
@NullMarked
package io.countersign.deploy.doctor;

import org.jspecify.annotations.NullMarked;
