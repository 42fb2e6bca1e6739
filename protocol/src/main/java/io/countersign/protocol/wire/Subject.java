package io.countersign.protocol.wire;

import io.countersign.protocol.thresholdrsa.Octets;
import org.jspecify.annotations.Nullable;

/**
 * The request and attempt that a device message claims to concern.
 *
 * @param request the request id; empty if there is none
 * @param attempt 0 if there is none
 */
public record Subject(Octets request, int attempt) {
  /** The subject of a message that concerns no request. */
  public static final Subject NONE = new Subject(Octets.EMPTY, 0);

  /** Extracts the subject of a message, which need not be validated. */
  public static Subject of(DeviceProtocol message) {
    if (message instanceof DeviceProtocol.PrepareUse m) {
      return of(m.prepare());
    }
    if (message instanceof DeviceProtocol.Prepare m) {
      return new Subject(orEmpty(m.request()), m.plan() == null ? 0 : m.plan().attempt());
    }
    if (message instanceof DeviceProtocol.DecryptPartially m) {
      return of(m.release());
    }
    if (message instanceof DeviceProtocol.SignPartially m) {
      return new Subject(orEmpty(m.request()), m.attempt());
    }
    if (message instanceof DeviceProtocol.SignHop m) {
      return new Subject(orEmpty(m.request()), m.attempt());
    }
    if (message instanceof DeviceProtocol.RouteHop m) {
      return new Subject(orEmpty(m.request()), m.attempt());
    }
    if (message instanceof DeviceProtocol.RoutedHop m) {
      return of(m.signed());
    }
    if (message instanceof DeviceProtocol.RoutedPartial m) {
      return of(m.signed());
    }
    if (message instanceof DeviceProtocol.RoutedRefusal m) {
      return of(m.refused());
    }
    if (message instanceof DeviceProtocol.Prove m) {
      return new Subject(orEmpty(m.request()), m.attempt());
    }
    if (message instanceof DeviceProtocol.ProveEntry m && m.prove() != null) {
      return of(m.prove());
    }
    if (message instanceof DeviceProtocol.ProveHop m) {
      return new Subject(orEmpty(m.request()), m.attempt());
    }
    if (message instanceof DeviceProtocol.Act m) {
      return new Subject(m.request(), m.attempt());
    }
    if (message instanceof DeviceProtocol.Refused m) {
      return new Subject(orEmpty(m.request()), m.attempt());
    }
    if (message instanceof DeviceProtocol.Veto m) {
      return new Subject(orEmpty(m.request()), 0);
    }
    if (message instanceof DeviceProtocol.Vetoed m) {
      return new Subject(orEmpty(m.request()), 0);
    }
    if (message instanceof DeviceProtocol.Revoke m) {
      return new Subject(orEmpty(m.certificate()), 0);
    }
    if (message instanceof DeviceProtocol.Revoked m) {
      return new Subject(orEmpty(m.certificate()), 0);
    }
    if (message instanceof Enclosed m && m.changesPause()) {
      return new Subject(m.payload().sha256(), 0);
    }
    return NONE;
  }

  private static Octets orEmpty(@Nullable Octets octets) {
    return octets == null ? Octets.EMPTY : octets;
  }
}
