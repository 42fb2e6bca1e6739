package io.countersign.protocol.evidence.internal.request;

import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import java.util.regex.Pattern;

/**
 * Recognizes the requests that approvers may still make and approve with expired cards: a renewal,
 * and the unlocking of the admin key, which signs that renewal.
 */
public final class RenewalRequests {
  private static final Pattern NAME = Pattern.compile("renewal-[0-9]+-of-.+");

  private RenewalRequests() {}

  public static boolean isDeclared(String key, String name) {
    return key.equals(RingRecord.SWA) && NAME.matcher(name).matches();
  }

  public static boolean admitsExpired(SigningRequest request) {
    return isDeclared(request.key(), request.name())
        || (request.key().equals(RingRecord.SWA) && RequestKind.of(request) == RequestKind.UNLOCK);
  }
}
