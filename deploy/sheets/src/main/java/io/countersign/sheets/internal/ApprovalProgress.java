package io.countersign.sheets.internal;

import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Who has decided a request and who still may. The decisions are the coordinator's claim; who is
 * entitled, and who is a person, comes from the ring's record.
 *
 * @param reasons of those who refused, by name
 */
public record ApprovalProgress(
    List<Member> approved,
    List<Member> refused,
    List<Member> awaited,
    Map<String, String> reasons) {
  private static final int LONGEST_REASON = 256;

  /**
   * @param kind {@code person} or {@code machine}
   */
  public record Member(String name, String kind) {}

  public static ApprovalProgress of(Ring ring, SigningRequest request, RequestView view) {
    List<String> approved = view.people().approved();
    Map<String, String> reasons = new LinkedHashMap<>();
    view.people().declined().stream()
        .filter(no -> no.lasting() && ring.agent(no.agent()).isPresent())
        .forEach(no -> reasons.put(no.agent(), SafeText.line(no.reason(), LONGEST_REASON)));
    List<String> refused = List.copyOf(reasons.keySet());
    List<String> awaited =
        ring.key(request.key()).stream()
            .flatMap(key -> key.record().devices().stream())
            .filter(device -> !view.over() && !ring.revokes(device.name()))
            .flatMap(device -> Quorum.of(ring, request, device.name()).entitled().stream())
            .filter(agent -> !ring.revokes(agent))
            .map(Ring.Agent::name)
            .filter(name -> !approved.contains(name) && !refused.contains(name))
            .toList();
    return new ApprovalProgress(
        members(ring, approved), members(ring, refused), members(ring, awaited), reasons);
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>(refusalLines());
    lines.add("approved  " + text(approved));
    lines.add("awaited   " + text(awaited));
    return lines;
  }

  public List<String> refusalLines() {
    return refused.stream()
        .map(one ->
            "refused   "
                + text(List.of(one))
                + ": "
                + SafeText.quoted(reasons.getOrDefault(one.name(), "")))
        .toList();
  }

  private static List<Member> members(Ring ring, List<String> names) {
    return names.stream()
        .distinct()
        .filter(name -> ring.agent(name).isPresent())
        .map(name -> new Member(name, ring.policy().kind(name).label()))
        .toList();
  }

  private static String text(List<Member> members) {
    return members.isEmpty()
        ? "nobody"
        : members.stream()
            .map(member -> member.name() + " (" + member.kind() + ")")
            .collect(Collectors.joining(", "));
  }
}
