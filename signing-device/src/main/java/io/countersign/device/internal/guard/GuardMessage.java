package io.countersign.device.internal.guard;

import io.countersign.device.ShareVault;
import io.countersign.device.ThreatEvent;
import io.countersign.protocol.guard.Mark;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Messages of the guard actor. */
public sealed interface GuardMessage {
  /**
   * A received datagram.
   *
   * @param inbox the inbox whose slot it occupies
   */
  record Arrived(Octets datagram, DatagramInbox inbox) implements GuardMessage {}

  /** A periodic timer tick. */
  record Ticked() implements GuardMessage {}

  /**
   * The result of writing a log entry.
   *
   * @param arming number of the arming that waits for it, or {@link #OF_NONE}
   */
  record Logged(long arming, boolean durable) implements GuardMessage {
    /** Value for an entry that no arming waits for. Armings are numbered from 1. */
    public static final long OF_NONE = 0;
  }

  /** The result of loading the shares. */
  record Opened(long arming, @Nullable ShareVault vault, @Nullable Throwable failure)
      implements GuardMessage {}

  /**
   * The result of saving a mark.
   *
   * @param problem the error, if the mark is not durable
   */
  record MarkWritten(Mark mark, Optional<String> problem) implements GuardMessage {}

  /** The erasure is complete, and the write of its log entry has ended. */
  record ErasureFinished() implements GuardMessage {}

  /** A threat event reported by the device's front. */
  record Threatened(ThreatEvent event) implements GuardMessage {}
}
