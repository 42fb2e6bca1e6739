/**
 * {@code countersign backup} and {@code restore}: copies of a party's content, encrypted to
 * custodians' cards. See docs/backups.md.
 *
 * <ul>
 *   <li>The file: {@code BackupFile} frames and signs it, {@code BackupHeader} describes it, {@code
 *       Chunks} encrypts its content, and {@code KeyPieces} splits its key, using {@code Box}.
 *   <li>The content: {@code PartyContent} selects the files, {@code Archive} packs them, and {@code
 *       ShareCheck} proves the shares.
 *   <li>The record: {@code Copies} drafts and judges its entries, and {@code KnownRing} finds the
 *       latest one.
 *   <li>The work: {@code Sealer}, {@code Restorer} and {@code RestoreRecord}. {@code Custodians}
 *       and {@code Release} collect the key.
 * </ul>
 */
@NullMarked
package io.countersign.deploy.cli.internal.backup;

import org.jspecify.annotations.NullMarked;
