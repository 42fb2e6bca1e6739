package io.countersign.protocol.internal.pause;

import java.util.List;

/**
 * The messages with which a coordinator delivers each {@link Pause} and its end to the devices.
 * They are wrapped by {@code DeviceProtocol.enclose}, and sent only from record version 6 on.
 */
public sealed interface PauseMessage {
  /**
   * Gives a device a pause. The reply is a {@link Receipt} or {@link Rejected}.
   *
   * @param voucher another device's receipt, for a pause that no longer verifies because people
   *     have changed; or empty. It never replaces the card's signature.
   */
  record Hold(String pause, String voucher) implements PauseMessage {}

  /**
   * Ends a pause with a quorum's {@link Resume}s, even at a device that never had it. The reply is
   * as for {@link Hold}.
   */
  record End(String pause, List<String> resumes) implements PauseMessage {
    private static final int MAX_RESUMES = 256;

    public End {
      resumes = resumes.stream().limit(MAX_RESUMES).toList();
    }
  }

  /** Carries a signed {@link PauseReceipt}. */
  record Receipt(String receipt) implements PauseMessage {}

  /**
   * Reports a failed check. It never counts against the sender, or a thief's card could have the
   * coordinator locked out.
   */
  record Rejected(String check) implements PauseMessage {}

  /**
   * Asks for a device's {@link Pauses}, because either side may have been restored from a backup.
   */
  record AskPauses() implements PauseMessage {}

  /**
   * Lists a device's pauses.
   *
   * @param inForce the signed pauses; a full list may omit some
   * @param ended the number of ended pauses that the device remembers
   */
  record Pauses(List<String> inForce, int ended) implements PauseMessage {
    public static final int MAX_LISTED = 200;

    public Pauses {
      inForce = inForce.stream().limit(MAX_LISTED).toList();
    }
  }
}
