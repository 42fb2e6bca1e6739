package io.countersign.deploy.client.internal;

import io.countersign.client.ClientException;
import io.countersign.client.internal.CheckCodes;
import io.countersign.client.internal.CoordinatorConnection;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * Authenticates an administrator's calls to one coordinator with a reusable pass that their card
 * has signed. The card signs a new pass when the coordinator's challenge expires.
 */
final class ProposerPass {
  private static final String HEADER = "Countersign-Proposer";
  private static final String TARGET = "/proposer";

  private final CardCalls calls;
  private String pass = "";

  ProposerPass(CardCalls calls) {
    this.calls = calls;
  }

  /** Sends a call. The connection must be pinned, because whoever gets the pass can use it. */
  byte[] send(
      CoordinatorConnection pinned,
      String target,
      Duration timeout,
      UnaryOperator<HttpRequest.Builder> complete)
      throws InterruptedException {
    String first = passOtherThan("", pinned);
    try {
      return pinned.send(target, timeout, call -> complete.apply(call).header(HEADER, first));
    } catch (ClientException e) {
      if (!CheckCodes.ofRefusal(String.valueOf(e.getMessage())).equals("call:challenge")) {
        throw e;
      }
      String next = passOtherThan(first, pinned);
      return pinned.send(target, timeout, call -> complete.apply(call).header(HEADER, next));
    }
  }

  private synchronized String passOtherThan(String useless, CoordinatorConnection pinned)
      throws InterruptedException {
    if (pass.equals(useless)) {
      pass = calls.sign(pinned, TARGET, "");
    }
    return pass;
  }
}
