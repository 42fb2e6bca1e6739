package io.countersign.admin.internal.hosts.ring;

import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.deploy.client.internal.CoordinatorAddresses;
import java.util.List;

/**
 * Warns in {@code status} if the caller's connection file or client.conf lists other coordinators
 * than the ring has now, and gives the steps that update the file.
 */
final class AddressFindings {
  private static final List<Step> NEW_CONNECTION_FILE =
      List.of(
          Step.run("member", "connection", "--force").at("administrator"),
          Step.byHand("give that file to each approver, and commit it for CI"));
  private static final List<Step> WELCOME =
      List.of(
          Step.byHand(
              "on the machine that changed the coordinators, run 'countersign node welcome --output ring.welcome', and bring that file here"),
          Step.run("node", "install", "ring.welcome"));

  private AddressFindings() {}

  static List<Finding> of(Session session) {
    CoordinatorAddresses addresses = session.addresses();
    return addresses.difference().stream()
        .map(difference ->
            new Finding(
                FindingCause.COORDINATOR_UNLISTED,
                session.isByCard() ? "connection file" : "client.conf",
                addresses.missesOne() ? Finding.State.NEEDS_STEP : Finding.State.ADVICE,
                difference + ", so a client with this file may not find the one that serves",
                session.isByCard() ? NEW_CONNECTION_FILE : WELCOME))
        .toList();
  }
}
