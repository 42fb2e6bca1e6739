package io.countersign.admin.internal.incidents.devicelog;

import java.util.List;

/**
 * States up to when the signing devices' logs show every signature of a {@link Scope}.
 *
 * @param until Unix seconds by the devices' clocks; 0 if there are reasons
 * @param trusts the devices that must be honest for that to be true
 * @param reasons why a signature could be in none of the logs
 * @param logs one line for each device
 */
public record Coverage(long until, List<Trust> trusts, List<String> reasons, List<String> logs) {}
