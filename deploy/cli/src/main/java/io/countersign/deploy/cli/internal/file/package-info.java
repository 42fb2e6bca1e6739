/**
 * The files that commands read and write: documents, keys, signatures and evidence. Every result is
 * written through {@link OutputFile}, which never overwrites an input.
 */
@NullMarked
package io.countersign.deploy.cli.internal.file;

import org.jspecify.annotations.NullMarked;
