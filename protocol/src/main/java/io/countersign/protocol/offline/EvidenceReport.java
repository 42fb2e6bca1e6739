package io.countersign.protocol.offline;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Seen;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The {@link Findings} of an evidence file, and what each approver was when they approved.
 *
 * @param approvers by signing device, in the order of {@link Findings.Device#approved}
 * @param cover the batch or grant that they approved, if not the request itself
 * @param job repository, branch, commit and more of the CI job that asked; empty for other
 *     requesters
 * @param refusals each as {@code approver: reason}, on the coordinator's signed word; absent if it
 *     did not say, as up to release 0.3.0
 */
public record EvidenceReport(
    Findings findings,
    Map<String, List<Approver>> approvers,
    Optional<Cover> cover,
    Map<String, String> job,
    Optional<List<String>> refusals) {
  public EvidenceReport {
    approvers = Map.copyOf(approvers);
    job = Collections.unmodifiableMap(new LinkedHashMap<>(job));
    refusals = refusals.map(List::copyOf);
  }

  /**
   * The signer of one approval.
   *
   * @param device the device that they served: the signing device, or for a local change the device
   *     of the class
   * @param via present if others approved in this name
   * @param comments the signed comments by author: the approver, or those who acted for them
   * @param seen their statement about the signed document, which under a grant is {@link
   *     Seen#NOTHING}; absent if they made none
   */
  public record Approver(
      String name,
      AgentKind kind,
      String device,
      Optional<OnBehalf> via,
      Map<String, String> comments,
      Optional<Seen> seen) {
    public Approver {
      comments = Collections.unmodifiableMap(new TreeMap<>(comments));
    }
  }

  /**
   * The people who approved in the name of another person or of a role.
   *
   * @param kind {@code substitution}, {@code plain} or {@code role}
   * @param by the delegates, or the role's holder
   * @param certificate id of the delegation certificate; empty for a role
   * @param until the end of that certificate in epoch seconds; 0 for a role
   * @param text such as {@code ben for ada, until 6 January 2027} or {@code ben as release-desk}
   */
  public record OnBehalf(
      String kind, List<String> by, String certificate, long until, String text) {
    public OnBehalf {
      by = List.copyOf(by);
    }
  }

  /**
   * A batch or grant.
   *
   * @param kind {@code batch} or {@code grant}
   * @param request the id of its request, in hex
   * @param number the place of this signature in it, from 1 to {@code count}
   * @param notBefore epoch seconds
   * @param notAfter epoch seconds
   * @param note the requester's note on it, or empty
   */
  public record Cover(
      String kind,
      String request,
      int number,
      int count,
      long notBefore,
      long notAfter,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String note) {}

  /** Returns the approvers behind one of the signing devices. */
  public List<Approver> approversOf(Findings.Device device) {
    return approvers.getOrDefault(device.name(), List.of());
  }
}
