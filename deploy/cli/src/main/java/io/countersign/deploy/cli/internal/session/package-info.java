/** The printing of a signing request's outcome. */
@NullMarked
package io.countersign.deploy.cli.internal.session;

import org.jspecify.annotations.NullMarked;
