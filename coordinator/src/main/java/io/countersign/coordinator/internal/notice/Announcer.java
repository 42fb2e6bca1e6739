package io.countersign.coordinator.internal.notice;

import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Tells a listener how the people whom one request waits for change. Not thread-safe. */
public final class Announcer {
  private final Octets id;
  private final ApprovalListener listener;
  private final Set<String> told = new TreeSet<>();
  private Set<String> wanted = Set.of();

  public Announcer(Octets id, ApprovalListener listener) {
    this.id = id;
    this.listener = listener;
  }

  /** Announces those among the people who were not wanted before. */
  public void wants(SigningRequest request, Set<String> people) {
    List<String> added = people.stream().filter(name -> !wanted.contains(name)).sorted().toList();
    wanted = Set.copyOf(people);
    if (!added.isEmpty()) {
      told.addAll(added);
      listener.waiting(id, request, added);
    }
  }

  /** Announces the end once, if anyone was told of the request. */
  public void ended(SigningRequest request, String state, String reason) {
    if (!told.isEmpty()) {
      listener.ended(id, request, state, reason, List.copyOf(told));
      told.clear();
    }
  }
}
