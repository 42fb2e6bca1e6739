package io.countersign.device.internal.core;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.policy.KnownCrl;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.internal.x509.CrlContents;
import io.countersign.protocol.internal.x509.RevokedEntry;
import io.countersign.protocol.internal.x509.SignedDer;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol.AskCrl;
import io.countersign.protocol.wire.DeviceProtocol.CrlKnown;
import io.countersign.protocol.wire.DeviceProtocol.ShowCrl;
import io.countersign.protocol.wire.DeviceProtocol.ShowExpired;
import io.countersign.protocol.wire.Refusal.Code;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Answers a coordinator that compares its CA database with the device. The device believes only
 * what the CA's key has signed: a CRL adds revocations, and an expired certificate removes its own.
 * It needs no share of that key. Each reply waits for the log (I7).
 */
final class CrlMessages {
  private CrlMessages() {}

  static Step ask(Step step, Ring ring, String from, AskCrl ask) {
    require(ask.from() >= 0 && ask.limit() >= 0, "a negative position or limit");
    KnownCrl known =
        ring.key(ask.key()).map(step.state().ledger().crls()::of).orElse(KnownCrl.NONE);
    List<RevokedEntry> all = known.revoked().entries();
    List<String> page =
        all.subList(Math.min(ask.from(), all.size()), all.size()).stream()
            .limit(Math.min(ask.limit(), CrlKnown.MAX_ENTRIES))
            .map(RevokedEntry::text)
            .toList();
    return step.send(
        from, new CrlKnown(ask.id(), known.number().toString(), known.digest(), all.size(), page));
  }

  static Step show(Step step, Ring ring, String from, ShowCrl show) {
    require(
        show.index() >= 0
            && show.index() < show.count()
            && show.count() <= ShowCrl.MAX_PIECES
            && show.piece().length() <= ShowCrl.PIECE_BYTES,
        "a piece that no CRL has");
    PendingCrls pending = step.state().crls();
    List<Octets> pieces = new ArrayList<>(show.index() == 0 ? List.of() : pending.pieces());
    // After a restart the earlier pieces are gone. The sender sees that in its last reply.
    boolean follows = pieces.size() == show.index();
    pieces.add(show.piece());
    boolean last = pieces.size() == show.count();
    Step next =
        step.with(step.state().with(pending.withPieces(follows && !last ? pieces : List.of())));
    Optional<Ring.KeySet> key = ring.key(show.key());
    if (follows && last && key.isPresent()) {
      next = learn(next, key.get(), joined(pieces));
    }
    return ask(next, ring, from, new AskCrl(show.id(), show.key(), 0, 0));
  }

  /** Ignores an older CRL, which may list certificates that were since proved to be expired. */
  private static Step learn(Step step, Ring.KeySet key, Octets der) {
    CrlContents crl;
    try {
      crl = CrlContents.of(verified(key, der));
    } catch (IllegalArgumentException e) {
      throw malformed("no CRL: " + e.getMessage());
    }
    KnownCrl known = step.state().ledger().crls().of(key);
    int order = crl.number().compareTo(known.number());
    boolean news =
        order > 0
            || (order == 0 && crl.revoked().entries().stream().anyMatch(known.revoked()::lacks));
    return news ? CrlSigning.noted(step, key, crl) : step;
  }

  static Step expired(Step step, Ring ring, String from, ShowExpired show, Instant now) {
    require(show.certificates().size() <= ShowExpired.MAX_CERTIFICATES, "too many certificates");
    Step next = step;
    Optional<Ring.KeySet> key = ring.key(show.key());
    if (key.isPresent()) {
      List<BigInteger> expired =
          show.certificates().stream()
              .map(der -> certificate(key.get(), der))
              .filter(certificate -> certificate.getNotAfter().toInstant().isBefore(now))
              .map(X509Certificate::getSerialNumber)
              .filter(step.state().ledger().crls().of(key.get()).revoked()::has)
              .toList();
      if (!expired.isEmpty()) {
        next = step.act(step.state().ledger().crls().forgetting(key.get(), expired));
      }
    }
    return ask(next, ring, from, new AskCrl(show.id(), show.key(), 0, 0));
  }

  private static X509Certificate certificate(Ring.KeySet key, Octets der) {
    try {
      var _ = verified(key, der);
      return Certificates.read(der);
    } catch (CertificateException | IllegalArgumentException e) {
      throw malformed("no certificate: " + e.getMessage());
    }
  }

  private static Octets verified(Ring.KeySet key, Octets der) {
    SignedDer signed = SignedDer.of(der);
    if (!signed.isBy(key.verificationKey())) {
      throw new RefusalException(
          Code.BAD_REQUEST,
          "ca:unsigned",
          "key " + key.name() + " did not sign this certificate or CRL");
    }
    return signed.content();
  }

  private static Octets joined(List<Octets> pieces) {
    ByteBuffer whole = ByteBuffer.allocate(pieces.stream().mapToInt(Octets::length).sum());
    pieces.forEach(piece -> whole.put(piece.asBuffer()));
    return Octets.of(whole.array());
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw malformed(otherwise);
    }
  }

  private static RefusalException malformed(String what) {
    return new RefusalException(Code.BAD_REQUEST, "message:form", what);
  }
}
