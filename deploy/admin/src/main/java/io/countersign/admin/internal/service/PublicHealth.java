package io.countersign.admin.internal.service;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.hosts.site.UnitReport;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.deploy.tls.AnchoredTls;
import io.countersign.deploy.web.internal.PemIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.service.internal.assessment.ServiceAssessment;
import io.countersign.service.internal.node.Status;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;

/**
 * Checks a crypto service on this machine through its public health route, which needs no
 * requester.
 */
public final class PublicHealth {
  private PublicHealth() {}

  /** Returns a finding if the service is down, sealed or otherwise not ready. */
  public static Optional<Finding> of(Ring.Party node, NodeConfig.ServicePart local)
      throws InterruptedException {
    String name = node.name();
    String subject = ServiceAssessment.subject(name);
    Path certificate = ServiceNodes.certificate(local);
    Status status;
    try {
      URI url = local.url().orElse(URI.create("https://" + node.address()));
      status =
          new OperatorClient(
                  url, Optional.empty(), AnchoredTls.client(PemIdentity.certificates(certificate)))
              .health();
    } catch (AdminException | IOException | GeneralSecurityException e) {
      return Optional.of(
          Finding.of(
              FindingCause.SERVICE_DOWN,
              subject,
              State.NEEDS_STEP,
              "runs, but does not answer: " + Causes.of(e),
              Step.system("systemctl", "restart", UnitReport.NODE + name)));
    }
    if (status.ready()) {
      return Optional.empty();
    }
    // Drop the command that the reason suggests, because it needs a requester.
    String text = status.reason().replaceFirst(": run '.*", "");
    boolean sealed = status.state().contains("seal") && !status.state().equals("unsealed");
    Step act =
        Step.run("service", sealed ? "unseal" : "status", "--node", name, "--trust", name + ".pem")
            .at("administrator");
    return Optional.of(
        Finding.of(
            sealed ? FindingCause.SERVICE_SEALED : FindingCause.SERVICE_NOT_READY,
            subject,
            State.NEEDS_STEP,
            text,
            Step.system(
                "sh",
                "-c",
                "runuser -u %s cat '%s' >%s.pem"
                    .formatted(
                        SystemPlace.PACKAGED.user(),
                        certificate.toString().replace("'", "'\\''"),
                        name)),
            sealed ? act.approvedBy("the approvers of its unwrap key") : act));
  }
}
