/**
 * The library behind the command line, by what a user wants to do.
 *
 * <ul>
 *   <li>{@code signing}: signing and verifying files and releases, OpenPGP keys and certificates.
 *   <li>{@code approving}: an approver's inbox, cards, consoles and rebuilders.
 *   <li>{@code changes}: changing a ring's members, devices, keys and rules.
 *   <li>{@code hosts}: installing, starting, examining and updating the nodes of a machine.
 *   <li>{@code backup}: making, proving and restoring backups.
 *   <li>{@code incidents}: pausing, and finding out what was signed.
 *   <li>{@code setup}: the ceremony of a new ring, and the set-up of the recommended one.
 *   <li>{@code meeting}: the meetings of a ring of laptops.
 *   <li>{@code minutes}: folders that prove offline what a meeting, or a key in a period, signed.
 *   <li>{@code licences}: licensing, fetching and installing software.
 *   <li>{@code service}: operating a crypto service.
 * </ul>
 *
 * <p>Most of them use {@code session}, the connection to a ring, and {@code file}, which reads and
 * writes users' files.
 */
@NullMarked
package io.countersign.admin.internal;

import org.jspecify.annotations.NullMarked;
