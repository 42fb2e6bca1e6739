/**
 * The {@code countersign} command line. {@link CountersignCommand} lists the commands, which live
 * in one {@code internal} package per job: start at {@code internal.sign} to follow a signature.
 * The commands share {@code internal.terminal}, {@code options}, {@code file} and {@code session}.
 *
 * <p>Everyday commands are verbs; operator commands are {@code noun verb}. Standard output carries
 * only the result, and progress and errors go to standard error.
 */
@NullMarked
package io.countersign.deploy.cli;

import org.jspecify.annotations.NullMarked;
