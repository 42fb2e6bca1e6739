/**
 * The parties of a key ceremony, as pure state machines without clock, disk or network.
 *
 * <ul>
 *   <li>{@link io.countersign.device.ceremony.SeatCore} is a participant ("seat"). Every party of
 *       the ring runs one.
 *   <li>{@link io.countersign.device.ceremony.TableCore} is the relay ("table"), which forwards
 *       messages and keeps the transcript.
 *   <li>{@link io.countersign.device.ceremony.SeatWorker} runs the tasks that need secrets: {@code
 *       LeadDealer} deals the keys, and {@code ShareReceiver} verifies and stores a device's
 *       shares.
 * </ul>
 *
 * <p>The messages are in {@code io.countersign.protocol.ceremony}.
 */
@NullMarked
package io.countersign.device.ceremony;

import org.jspecify.annotations.NullMarked;
