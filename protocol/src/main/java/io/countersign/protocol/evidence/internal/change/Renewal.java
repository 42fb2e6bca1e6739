package io.countersign.protocol.evidence.internal.change;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.RenewalRequests;
import java.security.cert.X509Certificate;
import java.util.stream.IntStream;

/**
 * Recognizes renewals: configuration records that only extend cards and certificates. An expired
 * card may still approve them, and the unlocking of the admin key, which has to sign them.
 *
 * <p>A request declares itself a renewal by its name, which the requester signs and approvals
 * cover. That lets parties without the document (the inbox, offline verification) apply the same
 * rule. No device votes for such a request unless {@code ProposedRecord} confirms the declaration.
 *
 * <p>A device that gave a partial signature for a record signs no other of that number, not even a
 * renewal. So expired cards may also approve a request that resumes a record. A device votes for
 * that only if it has voted for the same record before.
 */
public final class Renewal {

  private static final String RESUMED = " (an earlier change, resumed)";

  private Renewal() {}

  /** Returns the name of a request that resumes the next record. */
  public static String resumingName(Ring ring) {
    return requestName(ring.sequence() + 1, ring.name()) + RESUMED;
  }

  /** Tells whether a request declares that it resumes a record. */
  public static boolean resumes(SigningRequest request) {
    return isDeclared(request) && request.name().endsWith(RESUMED);
  }

  /** Returns the name of the request for a record, which declares a renewal if it is one. */
  public static String requestName(Ring ring, RingRecord next) {
    return onlyRenews(ring, new Configuration(next, ring.policy()))
        ? requestName(next.sequence(), next.ring())
        : ordinaryName(next.sequence(), next.ring());
  }

  /** Returns the name of a request that declares no renewal. */
  public static String ordinaryName(long sequence, String ring) {
    return "record-" + sequence + "-of-" + ring;
  }

  public static String requestName(long sequence, String ring) {
    return "renewal-" + sequence + "-of-" + ring;
  }

  /** Tells whether a request for this key and of this name declares itself a renewal. */
  public static boolean isDeclared(String key, String name) {
    return RenewalRequests.isDeclared(key, name);
  }

  /** Tells whether a request declares itself a renewal. */
  public static boolean isDeclared(SigningRequest request) {
    return isDeclared(request.key(), request.name());
  }

  /** Tells whether expired cards count for a request. */
  public static boolean admitsExpired(SigningRequest request) {
    return RenewalRequests.admitsExpired(request);
  }

  /** Tells by a request's key and name alone whether expired cards may see it. */
  public static boolean isShownToExpired(String key, String name) {
    return isDeclared(key, name) || (key.equals(RingRecord.SWA) && name.startsWith("unlock-"));
  }

  /** Returns when a card expires for the purposes of a request, in epoch seconds. */
  public static long cardEnd(Ring.Agent agent, SigningRequest request) {
    return admitsExpired(request) ? Long.MAX_VALUE : agent.notAfter();
  }

  /** Tells whether a record changes end dates to later ones, and nothing else. */
  public static boolean onlyRenews(Ring ring, Configuration content) {
    RingRecord last = ring.record();
    RingRecord next = content.record();
    return !content.hasSameContent(ring.configuration())
        && content.policy().equals(ring.policy())
        && next.keys().equals(last.keys())
        && next.guards().equals(last.guards())
        && next.agents().size() == last.agents().size()
        && next.parties().size() == last.parties().size()
        && IntStream.range(0, last.agents().size())
            .allMatch(i -> onlyExtends(last.agents().get(i), next.agents().get(i)))
        && IntStream.range(0, last.parties().size())
            .allMatch(i -> onlyExtends(last.parties().get(i), next.parties().get(i)));
  }

  private static boolean onlyExtends(RingRecord.AgentEntry last, RingRecord.AgentEntry next) {
    return next.equals(last)
        || (!last.revoked()
            && next.notAfter() > last.notAfter()
            && next.equals(last.until(next.notAfter())));
  }

  private static boolean onlyExtends(RingRecord.PartyEntry last, RingRecord.PartyEntry next) {
    if (next.equals(last)) {
      return true;
    }
    RingRecord.PartyEntry expected =
        new RingRecord.PartyEntry(
            last.name(),
            last.role(),
            last.address(),
            last.identity(),
            last.agreement(),
            next.tls(),
            last.tls(),
            last.revoked());
    X509Certificate renewed = PinnedKeys.current(next);
    return next.equals(expected)
        && PinnedKeys.of(last).contains(renewed.getPublicKey())
        && renewed
            .getNotAfter()
            .toInstant()
            .isAfter(PinnedKeys.current(last).getNotAfter().toInstant());
  }
}
