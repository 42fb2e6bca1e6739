/**
 * The key ceremony, which creates a ring or adds keys to one: its plan, messages and rules. The
 * parties exchange signed messages through a relay called the <em>table</em>. See {@code
 * docs/setup/ceremony.md} and {@code docs/cryptography.md}.
 *
 * <ul>
 *   <li>The plan: {@link Plan}, {@link PlanKey}, {@link PlanGuard} and {@link RingBefore},
 *       validated by {@code PlanCheck}.
 *   <li>Messages: {@link CeremonyMessage}, signed as {@link Said}, in the order of {@link Stage}.
 *       {@link TableMessages} computes the table's.
 *   <li>Shared state: {@link Board} applies {@code BoardRules} and yields {@link Members}, {@link
 *       Deal} and the {@link Outcome}, or a {@link Fault}.
 *   <li>Secrets in transit: {@link SeedCommitment}, {@link SharePacket}, {@link SealedOctets}.
 *   <li>The admin key's first signatures: {@link Outputs}.
 *   <li>Audit: {@link Transcript}, {@link TranscriptCheck}.
 * </ul>
 *
 * <p>Nothing here uses a clock, disk or network. The parties' state machines are in {@code
 * io.countersign.device.ceremony}.
 */
@NullMarked
package io.countersign.protocol.ceremony;

import org.jspecify.annotations.NullMarked;
