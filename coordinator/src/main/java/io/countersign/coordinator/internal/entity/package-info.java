/**
 * The persistent actor of each request, and the management of those actors. Start at {@code
 * RequestEntity}.
 *
 * <ul>
 *   <li>Inside the actor: {@code RequestSteps} calls the state machine, {@code EffectRunner}
 *       carries out effects, {@code RequestPublisher} and {@code Waiters} report. It reads {@code
 *       RequestCommand}s and sends {@code RequestNotice}s.
 *   <li>On the guardian's thread: {@code RequestActors} starts and stops the actors, {@code
 *       RequestIndex} and {@code OpenRequests} track them, {@code InboundRouter} delivers network
 *       messages, {@code BatchWaker} wakes them, {@code MandateRouter} connects batches and grants
 *       with their uses.
 *   <li>Shared between threads: {@code FairLimiter} bounds concurrent work, {@code IdSearch} looks
 *       up id prefixes.
 * </ul>
 */
@NullMarked
package io.countersign.coordinator.internal.entity;

import org.jspecify.annotations.NullMarked;
