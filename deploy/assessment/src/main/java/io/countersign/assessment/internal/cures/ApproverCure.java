package io.countersign.assessment.internal.cures;

import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * Builds the {@code member add} commands that {@code status} advises when a key lacks approvers.
 * One new person is suggested only for devices that have the same approvers, because a person in
 * two separate quorums would let fewer people sign alone.
 */
public final class ApproverCure {
  private ApproverCure() {}

  /** Returns a step for each person to add, given the devices at which a key lacks one. */
  public static List<Step> of(
      Shares shares, List<Ring.KeySet> keys, BiPredicate<Ring.KeySet, String> lacks) {
    Map<List<String>, List<String>> keysByDevices = new LinkedHashMap<>();
    for (Ring.KeySet key : keys) {
      shares.holders(key).stream()
          .filter(device -> lacks.test(key, device))
          .collect(
              Collectors.groupingBy(
                  device -> team(shares.ring(), key, device),
                  LinkedHashMap::new,
                  Collectors.toList()))
          .values()
          .forEach(devices ->
              keysByDevices.computeIfAbsent(devices, same -> new ArrayList<>()).add(key.name()));
    }
    int all = shares.ring().inForce(Role.DEVICE).size();
    List<Step> steps = new ArrayList<>();
    keysByDevices.forEach((devices, names) ->
        steps.add(
            Step.run(
                    "member",
                    "add",
                    Cures.enrolment(steps.size()),
                    "--device",
                    devices.size() == all ? "all" : String.join(",", devices),
                    "--key",
                    String.join(",", names))
                .administered()));
    return steps;
  }

  /** Returns a device's approvers for a key, or the former ones if none is left. */
  private static Set<String> team(Ring ring, Ring.KeySet key, String device) {
    List<Ring.Agent> listed = ring.agentsOf(device, key.name());
    boolean gone = listed.stream().allMatch(ring::revokes);
    return listed.stream()
        .filter(one -> gone || !ring.revokes(one))
        .map(Ring.Agent::name)
        .collect(Collectors.toSet());
  }
}
