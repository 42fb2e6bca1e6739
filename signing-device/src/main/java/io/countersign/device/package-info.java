/**
 * The signing device: a node that holds key shares, and uses one only for a request that a quorum
 * of its own approvers has approved. It trusts signatures and the ring's configuration record, and
 * treats the coordinator as hostile (I2).
 *
 * <p>One signature in parallel mode takes this path:
 *
 * <ol>
 *   <li>{@code DeviceFront} decrypts the coordinator's {@code Prepare} message and queues it. A
 *       {@link io.countersign.device.MessageServer} may have relayed it.
 *   <li>The {@link io.countersign.device.SigningDevice} actor passes it to the {@code DeviceCore},
 *       a pure state machine. There {@code MessageValidator}, {@code PrepareChecks} and {@code
 *       QuorumCheck} check its form, the request and the approvals, and the {@code AttemptLedger}
 *       rules out a replay.
 *   <li>The core votes. {@code EffectQueue} holds the reply until the vote is durable in the {@link
 *       io.countersign.device.DeviceLog} (I7).
 *   <li>The coordinator sends {@code SignPartially} with the votes of all t signers. {@code
 *       ParallelSigning} runs {@code AttemptCheck} and {@code VoteCheck}, logs the handout and
 *       requests a {@code Job}. In serial mode {@code SerialSigning} does this for {@code SignHop}.
 *   <li>{@code JobRunner} runs the job on the compute dispatcher. {@code ShareSigner} checks the
 *       {@link io.countersign.device.Gate}, takes the share from the {@link
 *       io.countersign.device.ShareVault}, and calls {@link
 *       io.countersign.protocol.thresholdrsa.PartialSigner}, which exponentiates.
 *   <li>The core checks again that nobody was revoked, and the front encrypts and sends the result.
 * </ol>
 *
 * <p>A {@link io.countersign.device.GuardedDevice} adds the {@code DeviceGuard}, which disarms or
 * erases the device when heartbeats stop (I5).
 *
 * <p>Shares that the device's agents lock come from {@code ShareLocks} instead of the vault. {@code
 * UnlockHandler} takes the cards' answers, and each key's {@code ShareLock} decides when it opens.
 *
 * <p>This package holds the public API, the actors, and every class that can reach a loaded share:
 * package-private access to the vault is the secrecy boundary. The rest is in {@code
 * io.countersign.device.internal}. Dealing is in {@code io.countersign.device.ceremony}, and the
 * mathematics in docs/cryptography.md.
 */
@NullMarked
package io.countersign.device;

import org.jspecify.annotations.NullMarked;
