/**
 * Keeps the data of several coordinators equal, with Apache Ratis and no database server. The
 * coordinators form a Raft <em>group</em>. Its leader <em>serves</em> clients once it has taken the
 * <em>lease</em>, the right to write. {@code
 * docs/decisions/0011-coordinators-replicate-with-raft.md} gives the reasons. Raft assumes honest
 * members: {@code docs/start/security.md} says what a stolen one can do.
 *
 * <p>The <em>log</em> is Raft's. The <em>journal</em> is the coordinator's file of events, and the
 * <em>CA database</em> its directory of named values. The ring's signed configuration
 * <em>record</em> lists the coordinators; one that it has not revoked is <em>in force</em>.
 *
 * <p>Start at {@link io.countersign.coordinator.internal.replication.CoordinatorGroup}, which joins
 * these parts:
 *
 * <ul>
 *   <li><b>Writing.</b> {@code GroupWriter} turns each {@code Change} into {@code LogPiece}s of the
 *       log. On every member, {@code ReplicaStateMachine} applies them to the {@code Replica}: the
 *       files that a single coordinator has too.
 *   <li><b>Catching up.</b> A member that is new, or behind the leader's log, copies the leader's
 *       replica: {@code CopySender}, {@code CopyReceiver}.
 *   <li><b>Membership.</b> Members ask each other for their {@code MemberStatus} ({@code
 *       PeerWatch}). From the answers, {@code Membership} decides who founds, joins and leaves, and
 *       {@code MemberLifecycle} does it. {@code MemberFolder} holds a member's id and log. An
 *       operator's {@code RegroupOrder} starts a new group, which {@code DatabaseImport} fills if
 *       the coordinators leave PostgreSQL.
 *   <li><b>Ratis.</b> {@code RaftMember} runs it. {@code RaftTransport} sends its calls, and {@code
 *       RaftCalls} checks those that arrive.
 *   <li><b>Damage.</b> The {@code Scrubber} reads all files in the background. {@code
 *       JournalRepairer}, {@code CheckedValues}, {@code ArchiveCheck}, {@code SpareRecords} and
 *       {@code KeptVotes} each repair one kind, and {@code RaftLogCheck} finds a log that is beyond
 *       that. {@code DiskHealth} watches the free space.
 *   <li><b>Beside the log.</b> {@code GroupRecords} spreads configuration records, and {@code
 *       GroupArchiving} moves old data out of every replica.
 * </ul>
 */
@NullMarked
package io.countersign.coordinator.internal.replication;

import org.jspecify.annotations.NullMarked;
