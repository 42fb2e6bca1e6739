/**
 * A node's audit log: hash-chained JSON lines, signed by the node's key and synced before the
 * logged action takes effect (I7). A device rebuilds its state by replaying it.
 *
 * <ul>
 *   <li>{@link NodeLog} appends {@link LogEntry} values and replays them as {@link LogRecord}s.
 *   <li>{@link GroupCommitter} batches the entries of many callers into few syncs.
 *   <li>{@link LogMemory} is the snapshot that keeps startup fast.
 *   <li>{@link LogVerification} checks a log read-only.
 *   <li>{@link LogArchive} moves old segments away.
 *   <li>{@link LogStore} is the storage interface, and {@link FileLogStore} implements it.
 *   <li>{@link Halt} and {@link Rollback} describe why a node stopped acting.
 *   <li>{@link Restoration} marks a log that was restored from a backup.
 * </ul>
 *
 * <h2>Format, version 1</h2>
 *
 * One hash chain runs through the segments {@code log-000001.jsonl, log-000002.jsonl, ...}. Each
 * line is one entry in a canonical encoding: no spaces between tokens, fields in the order below,
 * body keys sorted, and all but printable ASCII escaped as a backslash, {@code u} and four hex
 * digits.
 *
 * <pre>
 * {"n":7,"at":"2026-11-21T09:18:49.123Z","prev":"HEX64","kind":"vote","request":"HEX","body":{...}}
 * </pre>
 *
 * <ul>
 *   <li>{@code n}: 1, 2, 3, ... without gaps.
 *   <li>{@code at}: UTC with milliseconds. Informational; it may jump with the clock.
 *   <li>{@code prev}: SHA-256 of the previous line without its line feed; 64 zeros for n = 1.
 *   <li>{@code request}: 1 to 64 hex digits, or absent.
 *   <li>{@code body}: a flat object of strings, 64-bit integers, booleans and lists of strings,
 *       within {@link LogLimits}.
 * </ul>
 *
 * <p>Three kinds belong to the log itself:
 *
 * <ul>
 *   <li>"genesis" is entry 1, with body {@code {"format":1,"node":NAME,"serial":HEX32}}.
 *   <li>"seal" ends every batch, and a batch never spans segments. Its body {@code
 *       {"seal":BASE64URL}} holds an ECDSA P-256 signature (64 bytes, r || s) over {@code
 *       Enc("countersign/log", serial, n, prev, at)} of the seal's own line. The fields have 16, 8,
 *       32 and 8 bytes, big-endian, with {@code at} in epoch milliseconds. Enc is defined in
 *       docs/cryptography.md.
 *   <li>"memory" entries may start a segment and form a snapshot of all earlier segments: any
 *       number of {@code {"line":ENTRY}}, then {@code {"first":N}} with the number of the first.
 * </ul>
 *
 * <p>Bytes after the last seal were never acknowledged. This package does not interpret entries and
 * holds no secret. A rollback to an older seal shows only against heads that other nodes recorded.
 */
@NullMarked
package io.countersign.protocol.log;

import org.jspecify.annotations.NullMarked;
