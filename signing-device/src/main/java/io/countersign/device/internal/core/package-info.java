/**
 * The pure state machine that decides what a device signs. Start at {@link
 * io.countersign.device.internal.core.DeviceCore}, which turns a {@link
 * io.countersign.device.internal.core.CoreState} and an {@link
 * io.countersign.device.internal.core.Input} into a {@link
 * io.countersign.device.internal.core.Step} with {@link
 * io.countersign.device.internal.core.Effect}s.
 *
 * <p>After the vote, {@link io.countersign.device.internal.core.ParallelSigning} and {@link
 * io.countersign.device.internal.core.SerialSigning} apply {@link
 * io.countersign.device.internal.core.AttemptCheck}, {@link
 * io.countersign.device.internal.core.VoteCheck} and {@link
 * io.countersign.device.internal.core.HopCheck}, and then request a {@link
 * io.countersign.device.internal.core.Job} through the {@link
 * io.countersign.device.internal.core.ComputationLimiter}. {@link
 * io.countersign.device.internal.core.EffectQueue} holds each effect back until the log entries
 * before it are durable (I7). {@link io.countersign.device.internal.core.PendingSlices} keeps a
 * slice's checked entries from the vote until the handout.
 */
@NullMarked
package io.countersign.device.internal.core;

import org.jspecify.annotations.NullMarked;
