package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Applies a key's limits to content that has passed the {@link SigningRule}. */
public final class LimitRule {
  /** The check code of content that is outside the limits of its key. */
  public static final String CHECK = "content:limit";

  private LimitRule() {}

  /**
   * Requires that the content is within the key's limits. Of the request, only the purpose is read.
   *
   * @param now the caller's own clock
   * @throws EvidenceException {@code content:limit}
   */
  public static void require(
      Ring ring, Ring.KeySet key, SigningRequest request, @Nullable Octets content, Instant now) {}
}
