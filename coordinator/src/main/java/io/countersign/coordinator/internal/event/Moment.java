package io.countersign.coordinator.internal.event;

import java.util.List;

/**
 * One entry of a request's timeline.
 *
 * @param time seconds since 1970, by the coordinator's clock
 * @param what see {@code docs/reference/api.md}
 * @param who the requester or approver; empty for the coordinator's own steps
 * @param devices the devices of that approver, or of the attempt
 * @param detail a reason or other text; may be empty
 */
public record Moment(long time, String what, String who, List<String> devices, String detail) {}
