package io.countersign.protocol.evidence.internal;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes local changes: configuration records that only manage the members of one {@link
 * AccessPolicy.LocalClass}. Every device accepts the quorum of that class's device for such a
 * record. The admin key still signs it, so records stay in one strict sequence (I3).
 *
 * <p>As with a {@link Renewal}, the request declares this by its name, and no device votes unless
 * {@link ProposedRecord} confirms the declaration.
 */
public final class LocalChange {
  private static final Pattern NAME = Pattern.compile("local-[0-9]+-class-(.+)");

  private LocalChange() {}

  /** Returns the name of the request for a record that manages a class. */
  public static String requestName(long sequence, String localClass) {
    return "local-" + sequence + "-class-" + localClass;
  }

  /** Returns the class that a request declares it manages, if the ring has that class. */
  public static Optional<AccessPolicy.LocalClass> declared(Ring ring, SigningRequest request) {
    if (!request.key().equals(RingRecord.SWA)) {
      return Optional.empty();
    }
    Matcher name = NAME.matcher(request.name());
    return name.matches() ? ring.policy().localClass(name.group(1)) : Optional.empty();
  }
}
