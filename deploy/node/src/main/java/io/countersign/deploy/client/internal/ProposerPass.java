package io.countersign.deploy.client.internal;

import io.countersign.client.ClientException;
import io.countersign.client.internal.CheckCodes;
import io.countersign.client.internal.CoordinatorConnection;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * An administrator's pass for one coordinator. The card signs another when its challenge expires.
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
    String first = otherThan("", pinned);
    try {
      return pinned.send(target, timeout, call -> complete.apply(call).header(HEADER, first));
    } catch (ClientException e) {
      if (!CheckCodes.ofRefusal(String.valueOf(e.getMessage())).equals("call:challenge")) {
        throw e;
      }
      String next = otherThan(first, pinned);
      return pinned.send(target, timeout, call -> complete.apply(call).header(HEADER, next));
    }
  }

  private synchronized String otherThan(String useless, CoordinatorConnection pinned)
      throws InterruptedException {
    if (pass.equals(useless)) {
      pass = calls.sign(pinned, TARGET, "");
    }
    return pass;
  }
}
