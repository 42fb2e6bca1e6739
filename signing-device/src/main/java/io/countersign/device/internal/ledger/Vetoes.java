package io.countersign.device.internal.ledger;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.util.List;
import java.util.function.Predicate;

/**
 * The vetoed requests that have not expired. A revoked delegation is kept as its principal's veto
 * of the certificate. No veto is dropped to make room: at a limit, the device refuses new ones
 * (I8). Immutable.
 */
public final class Vetoes {
  /** The most vetoes that a device remembers. */
  public static final int MAX = 10_000;

  /** The most vetoes of one person, so that nobody can use up the room of the others. */
  public static final int MAX_PER_PERSON = 500;

  static final Vetoes NONE = new Vetoes(IdMap.empty());

  private static final long RETRY_MILLIS = 60_000;

  private final IdMap<Veto> byRequest;

  /**
   * One person's veto.
   *
   * @param notAfter the end of the request's validity, in epoch seconds
   */
  public record Veto(Octets request, String person, long notAfter) {}

  /**
   * Returns the entry for a revocation. Its id covers the principal and the end, so that nobody can
   * revoke another person's certificate, or have a revocation forgotten early.
   */
  public static Veto of(Revocation revocation) {
    return revocation(revocation.certificate(), revocation.principal(), revocation.until());
  }

  private static Veto revocation(String certificate, String principal, long until) {
    Enc id =
        new Enc()
            .text("countersign/revoked-delegation")
            .text(certificate)
            .text(principal)
            .text(Long.toString(until));
    return new Veto(id.toOctets().sha256(), principal, until);
  }

  boolean revokes(DelegationCertificate terms) {
    return has(revocation(terms.id(), terms.principal(), terms.until()).request());
  }

  private Vetoes(IdMap<Veto> byRequest) {
    this.byRequest = byRequest;
  }

  public boolean has(Octets request) {
    return byRequest.get(request).isPresent();
  }

  public List<Veto> all() {
    return byRequest.values();
  }

  Vetoes with(Veto veto) {
    return new Vetoes(byRequest.with(veto.request(), veto));
  }

  /** Returns the vetoes that match, or this object if all do. */
  Vetoes keep(Predicate<Veto> wanted) {
    IdMap<Veto> kept = byRequest.keep(wanted);
    return kept.size() == byRequest.size() ? this : new Vetoes(kept);
  }

  /**
   * Requires that nobody has vetoed a request.
   *
   * @throws RefusalException {@code request:vetoed}
   */
  public void requireNone(Octets request) {
    Veto veto = byRequest.get(request).orElse(null);
    if (veto != null) {
      throw new RefusalException(
          Code.EXPIRED,
          "request:vetoed",
          veto.person() + " vetoed this request: settle their objection and submit a new one");
    }
  }

  /**
   * Requires that nobody has ended a batch or grant.
   *
   * @throws RefusalException {@code request:vetoed}
   */
  public void requireNotEnded(Octets mandate) {
    Veto veto = byRequest.get(mandate).orElse(null);
    if (veto != null) {
      throw new RefusalException(
          Code.EXPIRED,
          "request:vetoed",
          veto.person() + " ended the batch or grant that covers this request: ask for a new one");
    }
  }

  /**
   * Requires room for one more veto of a person.
   *
   * @throws RefusalException {@code quota:vetoes}
   */
  public void requireRoom(String person) {
    long own = all().stream().filter(veto -> veto.person().equals(person)).count();
    if (own >= MAX_PER_PERSON || byRequest.size() >= MAX) {
      String detail =
          "this device remembers %d vetoes and revocations, %d of them by %s; its limits are %d and %d until they expire"
              .formatted(byRequest.size(), own, person, MAX, MAX_PER_PERSON);
      throw new RefusalException(
          new Refusal(Code.BUSY, "quota:vetoes", detail, 0, 0, RETRY_MILLIS));
    }
  }
}
