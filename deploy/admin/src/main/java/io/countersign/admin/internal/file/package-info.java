/**
 * The files that operations read and write: documents, keys, signatures and evidence. Every result
 * is written through {@link OutputFile}, which never overwrites an input.
 */
@NullMarked
package io.countersign.admin.internal.file;

import org.jspecify.annotations.NullMarked;
