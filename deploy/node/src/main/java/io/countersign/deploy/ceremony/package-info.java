/**
 * The key ceremony between processes, which creates a ring or adds keys to one. The protocol's
 * state machines are in {@code io.countersign.device.ceremony}; this package supplies files,
 * connections and prompts. A <em>seat</em> is a participant, and the <em>table</em> is the
 * untrusted relay between them. See {@code docs/setup/ceremony.md}.
 *
 * <ul>
 *   <li>Planning: {@link PlanFile}, {@link RoomScript}, {@link ExistingKey}, {@link BroughtKeys}.
 *   <li>Relay: {@link TableRun} runs {@code CeremonyRelay}, which listens with {@code
 *       RelayListener}.
 *   <li>Participants: {@link SeatProcess} runs each {@code CeremonyParticipant} and connects with
 *       {@code RelayClient}. The lead device deals in a {@link DealingProcess}.
 *   <li>All on one machine: {@link LocalCeremony}, used by {@link RingMaking}, {@link FurtherKeys}
 *       and {@link Rehearsal}.
 *   <li>Files: {@link CeremonyFolder} while it runs, {@link Records} and {@link TranscriptFile}
 *       afterwards.
 * </ul>
 */
@NullMarked
package io.countersign.deploy.ceremony;

import org.jspecify.annotations.NullMarked;
