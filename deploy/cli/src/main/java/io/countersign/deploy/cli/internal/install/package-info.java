/**
 * Installs packages so that a crash leaves the old or the new version.
 *
 * <p>{@code Installation} holds the rules of {@code countersign install}. {@code
 * VersionedDirectory} stages, switches and goes back. {@code Unpacker} reads the archive formats,
 * and {@code FileTree} decides which entries may be written.
 */
@NullMarked
package io.countersign.deploy.cli.internal.install;

import org.jspecify.annotations.NullMarked;
