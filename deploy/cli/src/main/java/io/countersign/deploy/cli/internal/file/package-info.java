/** The files that a command reads, which its output must not replace. */
@NullMarked
package io.countersign.deploy.cli.internal.file;

import org.jspecify.annotations.NullMarked;
