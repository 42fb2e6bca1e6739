/** The commands that serve ACME and revocation. */
@NullMarked
package io.countersign.deploy.cli.internal.serve;

import org.jspecify.annotations.NullMarked;
