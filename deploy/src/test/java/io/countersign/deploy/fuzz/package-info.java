/**
 * Fuzzing of every place where untrusted bytes enter the product; {@link
 * io.countersign.deploy.fuzz.Entries} lists the targets. {@code FuzzIT} runs briefly among the slow
 * tests, {@link io.countersign.deploy.fuzz.FuzzRun} for any length of time, and {@link
 * io.countersign.deploy.fuzz.JazzerTarget} under Jazzer.
 *
 * <p>An entry shares its inputs among its parts. To get past a signature, MAC or checksum, most
 * entries recompute it or call the parser behind it.
 *
 * <p>Keys are new in every run, so a kept input that depends on a signature may not fail again. The
 * entry's log has its stack trace.
 *
 * <p>These are not fuzzed:
 *
 * <ul>
 *   <li>protocols that libraries parse (TLS, HTTP, DNS, LDAP, PostgreSQL, WebAuthn), and the
 *       console's JavaScript
 *   <li>an imported key that is encrypted (PKCS#8, PKCS#12, OpenSSH or minisign), because the file
 *       sets the cost of its key derivation
 *   <li>in a ceremony, the table's first line and a share packet behind its encryption; each is
 *       compared with an expected hash or header before it is used
 *   <li>the service's logoff rows behind their encryption, and an approvers' node's file of failed
 *       tries; both hold numbers of fixed size
 *   <li>the index files of a coordinator's history, which have a fixed size and a checksum
 *   <li>log entries as a node replays them at its start, other than a device's ledger entries and
 *       snapshots ({@code logs} covers their lines and seals)
 *   <li>values that one pattern or split reads: HTTP paths, queries and headers such as {@code
 *       Range}, options such as {@code --digest}, and files under {@code /proc}
 *   <li>JSON that is bound to a record or tree with no parser of its own: most API answers that the
 *       command line reads, drafts, installation state, and the service's administration calls,
 *       enrolments, catalogue, tickets, root-key file and forwarding cursor
 * </ul>
 */
package io.countersign.deploy.fuzz;
