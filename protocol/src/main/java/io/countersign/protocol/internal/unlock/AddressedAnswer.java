package io.countersign.protocol.internal.unlock;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import java.util.Base64;

/**
 * An answer and the device that it is for, as a person submits it beside their approvals: {@code
 * unlock:} and the JSON in base64url.
 */
public record AddressedAnswer(String device, UnlockAnswer answer) {
  private static final String PREFIX = "unlock:";
  private static final String CHECK = "unlock:answer";

  /** Returns true if a submitted word is an answer, and not an approval. */
  public static boolean isAnswer(String word) {
    return word.startsWith(PREFIX);
  }

  /**
   * Parses a word for which {@link #isAnswer} holds.
   *
   * @throws EvidenceException {@code unlock:answer}
   */
  public static AddressedAnswer parse(String word) {
    try {
      byte[] json = Base64.getUrlDecoder().decode(word.substring(PREFIX.length()));
      return Json.read(CHECK, json, AddressedAnswer.class);
    } catch (IllegalArgumentException e) {
      throw new EvidenceException(CHECK, "it is not in base64url");
    }
  }

  public String word() {
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(Json.write(this));
  }
}
