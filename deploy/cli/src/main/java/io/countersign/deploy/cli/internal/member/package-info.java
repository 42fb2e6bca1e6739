/**
 * The commands that add, move and replace nodes and requesters.
 *
 * <p>On its own machine a party becomes a {@code Newcomer}, with keys and a {@code JoinRequest}. An
 * admin command has one of the {@code PartyChanges} signed, and its {@code Handover} writes a
 * {@code Welcome}. With that, the {@code Installer} completes the party's directory, and {@code
 * NodeSettings} fills in what the records do not hold.
 *
 * <p>A device on another machine takes the same steps with {@code DeviceJoin}; {@code
 * RemoteDevices} reads its {@code DeviceRequest}. {@code LocalDevices} does all of it for a local
 * ring.
 */
@NullMarked
package io.countersign.deploy.cli.internal.member;

import org.jspecify.annotations.NullMarked;
