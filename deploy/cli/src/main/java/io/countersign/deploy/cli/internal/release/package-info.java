/**
 * {@code countersign release}: {@link ReleaseCommand} licenses a package, {@link LatestCommand}
 * states that it is the newest, and {@link TrustCommand} writes the terminals' trust file. {@link
 * StatementJob} has the ring sign, with the key that {@link LicenceKeyOption} chooses.
 */
@NullMarked
package io.countersign.deploy.cli.internal.release;

import org.jspecify.annotations.NullMarked;
