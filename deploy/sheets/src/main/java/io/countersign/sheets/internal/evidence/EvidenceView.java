package io.countersign.sheets.internal.evidence;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.offline.Findings;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of verified evidence.
 *
 * @param ring name of the ring
 * @param record number of the configuration record that was current at signing time
 * @param genesis SHA-256 of configuration record 0, in hex
 * @param request id of the request, in hex
 * @param file as the requester names it; absent if the request is not made from one
 * @param note the requester's note; absent if none
 * @param job the CI job that asked; absent if none
 * @param released release time of the signature in epoch seconds, by the clock of {@code
 *     coordinator}
 * @param under the batch or grant that was approved in place of the request; absent if none
 * @param refusals each as {@code approver: reason}; absent if the coordinator did not say
 */
public record EvidenceView(
    String ring,
    long record,
    String genesis,
    String request,
    String requester,
    String name,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable NamedFile file,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String note,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> job,
    String key,
    String algorithm,
    String mode,
    List<Device> devices,
    String coordinator,
    long released,
    @JsonInclude(JsonInclude.Include.NON_NULL) EvidenceReport.@Nullable Cover under,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> refusals) {
  /**
   * A signing device.
   *
   * @param approved the names in {@code approvals}
   */
  public record Device(String name, List<String> approved, List<Approval> approvals) {}

  /**
   * One approval.
   *
   * @param kind {@code person} or {@code machine}
   * @param device the device that the approver served
   * @param via the delegates or the role's holder who approved in this name; absent if none
   * @param comments by author; absent if none
   * @param seen {@code matched}, {@code shown} or {@code nothing}; absent if not stated
   */
  public record Approval(
      String agent,
      String kind,
      String device,
      @JsonInclude(JsonInclude.Include.NON_NULL) EvidenceReport.@Nullable OnBehalf via,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> comments,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String seen) {}

  private static Device device(EvidenceReport report, Findings.Device device) {
    return new Device(
        device.name(),
        device.approved(),
        report.approversOf(device).stream()
            .map(one ->
                new Approval(
                    one.name(),
                    one.kind().label(),
                    one.device(),
                    one.via().orElse(null),
                    one.comments(),
                    one.seen().map(Seen::label).orElse("")))
            .toList());
  }

  public static EvidenceView of(EvidenceReport report) {
    Findings found = report.findings();
    return new EvidenceView(
        found.ring(),
        found.ringRecord(),
        found.genesis().hex(),
        found.requestId().hex(),
        found.request().requester(),
        found.request().name(),
        NamedFile.of(found.request()).orElse(null),
        found.request().note(),
        report.job(),
        found.request().key(),
        found.request().alg(),
        found.mode(),
        found.devices().stream().map(device -> device(report, device)).toList(),
        found.coordinator(),
        found.at().getEpochSecond(),
        report.cover().orElse(null),
        report.refusals().orElse(null));
  }
}
