package io.countersign.admin.internal.approving;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.sheets.internal.SafeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The lines on where a verified request comes from, and why. */
final class RequesterLines {
  private RequesterLines() {}

  static List<String> of(SignedRequest signed) {
    SigningRequest request = signed.request();
    List<String> lines = new ArrayList<>();
    if (!request.note().isEmpty()) {
      lines.add("note      " + request.requester() + " says: " + SafeText.quoted(request.note()));
    }
    Map<String, String> job = JobFacts.facts(signed);
    if (!job.isEmpty()) {
      lines.add("CI job    " + SafeText.line(JobFacts.line(job)));
    }
    return lines;
  }
}
