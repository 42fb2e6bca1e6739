package io.countersign.client;

import java.util.List;

/**
 * The state of a signing request, as the coordinator reports it.
 *
 * @param state {@code collecting}, {@code waiting-for-devices}, {@code signing}, {@code signed},
 *     {@code refused} or {@code expired}; for a batch or grant also {@code approved}, and for a
 *     batch {@code completed}
 * @param missing the approvals or devices that the request waits for, in words
 * @param reason the explanation of a refusal
 * @param canSucceed false if too few devices or approvers are available at present
 */
public record RequestStatus(
    String id, String state, String missing, String reason, boolean canSucceed) {
  /** Returns true if the request is signed, refused, expired or completed. */
  public boolean hasEnded() {
    return List.of("signed", "refused", "expired", "completed").contains(state);
  }
}
