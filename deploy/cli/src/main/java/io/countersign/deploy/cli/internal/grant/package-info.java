/**
 * {@code countersign request grant}: {@code GrantCommand} asks for a grant; the others list and end
 * them.
 */
@NullMarked
package io.countersign.deploy.cli.internal.grant;

import org.jspecify.annotations.NullMarked;
