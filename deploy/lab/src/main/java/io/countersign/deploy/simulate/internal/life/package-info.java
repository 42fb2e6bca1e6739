/**
 * A ring's whole administration, which {@code Life} draws from its {@code Founding} on. {@code
 * Staffing}, {@code Keeping} and {@code Crls} are its events; {@code Administrator}, {@code
 * Requester}, {@code People}, {@code Machines} and {@code HostileCoordinator} act; {@code
 * LifeChecker} judges.
 *
 * <p>The administrator is careless, and skips the commands' checks except for a revocation, so only
 * the nodes protect the ring. Throughout:
 *
 * <ul>
 *   <li>a device must use its share only with its quorum, never while paused, and never twice with
 *       one pair of nonces;
 *   <li>no device may sign outside a key's limits, or in a protected life leave a locked share
 *       outside its lock;
 *   <li>no revocation may be undone, no public key change, and no two records of one number be
 *       signed;
 *   <li>no device may destroy an old share before most holders have the commit;
 *   <li>no key may be lost unless a change said so beforehand;
 *   <li>each entry of a batch must pass the checks that {@code BatchSigning} lists.
 * </ul>
 *
 * <p>Within 50 seconds of each event, the margins and findings of {@code status} must agree with
 * the devices' files, the backups and the cards. In the end, an operator carries out the printed
 * plan, and nothing else. No finding may then be left, every device and backup must be usable, and
 * the ring must sign a record and a document.
 *
 * <p>A life avoids what the product does not promise to survive. It loses one disk at a time, while
 * {@code t} other shares are usable and no record is half signed, and its revocations leave two
 * people. With a 2-of-4 key, it asks for no CRL that drops a revocation, and reports rival records
 * only if both are automatic or nodes apply both.
 *
 * <p>Lives leave these out:
 *
 * <ul>
 *   <li>Members: machines' cards, local classes, other quorums, vetoes, withdrawals, chains,
 *       guards, message servers, services
 *   <li>Keys: added keys, owner consent, limits for certificates and other formats, builds, serial
 *       mode, RSA families other than {@code add}, issued certificates, OCSP
 *   <li>Recovery: a replaced or restored coordinator or requester, a restored approvers' node,
 *       standbys, a failing backup store, fewer than {@code t} devices
 *   <li>Attacks: lying devices, stolen directories, a rollback between two commits of one number
 *   <li>Programs: the commands' files and HTTP calls, the program that seals and sends backups, the
 *       findings about pauses, the console and the held-key service
 * </ul>
 */
@NullMarked
package io.countersign.deploy.simulate.internal.life;

import org.jspecify.annotations.NullMarked;
