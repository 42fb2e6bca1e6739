/** Findings that the command line shares with doctor. Not a public API. */
@NullMarked
package io.countersign.deploy.doctor.internal;

import org.jspecify.annotations.NullMarked;
