package io.countersign.deploy.client.internal;

import io.countersign.agent.ApproverCard;
import io.countersign.client.ClientException;
import io.countersign.client.internal.CheckCodes;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.protocol.evidence.AgentCall;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;

/** Sends API calls that a card signs. Safe for concurrent use. */
public final class CardCalls {
  private static final String CALL = "Countersign-Call";
  private static final int NONCE_OCTETS = 16;

  private final Octets genesis;
  private final ApproverCard card;
  private final SecureRandom random = new SecureRandom();

  private record Challenge(String coordinator, String challenge) {}

  private record Evidence(String evidence) {}

  public CardCalls(Octets genesis, ApproverCard card) {
    this.genesis = genesis;
    this.card = card;
  }

  /**
   * Gets the challenge from the coordinator that receives the call, so the signed call is useless
   * at any other.
   *
   * @param evidence the signed objects to submit; empty for a read-only call
   */
  public byte[] send(CoordinatorConnection line, String target, String evidence, Duration wait)
      throws InterruptedException {
    try {
      return sendOnce(line, target, evidence, wait);
    } catch (ClientException e) {
      // Java's HTTP client sends a GET again if its connection closes early. The nonce is then
      // spent.
      if (!evidence.isEmpty() || !isReplay(e)) {
        throw e;
      }
      return sendOnce(line, target, evidence, wait);
    }
  }

  private static boolean isReplay(ClientException refusal) {
    return CheckCodes.ofRefusal(String.valueOf(refusal.getMessage())).equals("call:replayed");
  }

  /** Signs a call for the coordinator's current challenge. */
  String sign(CoordinatorConnection line, String target, String evidence)
      throws InterruptedException {
    byte[] nonce = new byte[NONCE_OCTETS];
    random.nextBytes(nonce);
    byte[] given =
        line.send("/v1/challenge", CoordinatorConnection.ANSWER, HttpRequest.Builder::GET);
    AgentCall call =
        new AgentCall(
            AgentCall.VERSION,
            genesis.hex(),
            line.coordinator(),
            card.name(),
            Json.readIgnoringUnknown("api", given, Challenge.class).challenge(),
            HexFormat.of().formatHex(nonce),
            evidence.isEmpty() ? "GET" : "POST",
            target,
            evidence.isEmpty()
                ? ""
                : Octets.of(evidence.getBytes(StandardCharsets.UTF_8)).sha256().hex());
    return call.sign(card.serial(), card::sign);
  }

  private byte[] sendOnce(CoordinatorConnection line, String target, String evidence, Duration wait)
      throws InterruptedException {
    String signed = sign(line, target, evidence);
    return line.send(
        target,
        CoordinatorConnection.ANSWER.plus(wait),
        request ->
            evidence.isEmpty()
                ? request.header(CALL, signed)
                : request
                    .header(CALL, signed)
                    .header("Content-Type", "application/json")
                    .POST(
                        HttpRequest.BodyPublishers.ofByteArray(
                            Json.write(new Evidence(evidence)))));
  }
}
