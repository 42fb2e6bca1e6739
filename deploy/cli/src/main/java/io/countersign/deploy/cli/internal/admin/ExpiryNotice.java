package io.countersign.deploy.cli.internal.admin;

import io.countersign.admin.internal.changes.RecordDelivery;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.findings.ExpiryFindings;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.local.RingFolder;
import java.io.IOException;
import java.time.Clock;

/**
 * Warnings about expiring cards and certificates, which everyday commands print to standard error.
 */
public final class ExpiryNotice {
  private ExpiryNotice() {}

  /** Prints the warnings, if there are any. It calls the coordinator only in that case. */
  public static void print(Session session, RingFolder folder) throws InterruptedException {
    Clock clock = Clock.systemUTC();
    if (ExpiryFindings.of(session.ring(), clock.instant()).isEmpty()) {
      return;
    }
    String source = "";
    try {
      // Another requester may have renewed the ring already.
      new RecordDelivery(session, folder).fetch();
    } catch (ApiException | IOException notFetched) {
      source = " (by this machine's copy of the ring's record)";
    }
    for (Finding found : ExpiryFindings.of(session.ring(), clock.instant())) {
      Console.say("warning" + source + ": " + found.sentence());
    }
  }
}
