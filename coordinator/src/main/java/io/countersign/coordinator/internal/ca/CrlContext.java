package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The objects of the CA database that explain a proposed CRL. A reader uses only those that the
 * CRL's key has signed.
 *
 * @param previous the key's newest CRL
 * @param certificates those of the last few entries that the proposed CRL adds, in DER or as SSH
 *     encodes them
 */
public record CrlContext(Optional<Octets> previous, List<Octets> certificates) {
  public static final CrlContext NONE = new CrlContext(Optional.empty(), List.of());
  public static final int MOST_CERTIFICATES = 20;

  private static final int LARGEST_CERTIFICATE = 16 * 1024;

  /** The answer of {@code GET /v1/inbox/ID/revoked}. */
  public record Revoked(List<Octets> certificates) {}

  /** Returns {@link #NONE} unless the content is a TBSCertList. */
  public static CrlContext of(CaDatabase database, Ring.KeySet key, Octets content)
      throws IOException {
    Optional<Octets> previous = database.crl(key).map(crl -> crl.entry().der());
    Deque<BigInteger> added;
    try {
      added = added(TbsCrl.of(content), previous.map(TbsCrl::ofSigned));
    } catch (IllegalArgumentException notACrl) {
      return NONE;
    }
    List<Octets> certificates = new ArrayList<>();
    for (BigInteger serial : added) {
      Optional<CaDatabase.Issued> x509 = database.certificate(key, serial);
      (x509.isPresent() ? x509 : database.sshCertificate(key, serial))
          .map(issued -> issued.entry().der())
          .filter(der -> der.length() <= LARGEST_CERTIFICATE)
          .ifPresent(certificates::add);
    }
    return new CrlContext(previous, certificates);
  }

  /** Compares the low 64 bits, to save memory. A collision only leaves an entry without a name. */
  private static Deque<BigInteger> added(TbsCrl crl, Optional<TbsCrl> previous) {
    LongStream.Builder serials = LongStream.builder();
    previous.ifPresent(one ->
        one.forEachEntry(entry -> serials.add(entry.getUserCertificate().getValue().longValue())));
    long[] earlier = serials.build().sorted().toArray();
    Deque<BigInteger> added = new ArrayDeque<>();
    crl.forEachEntry(entry -> {
      BigInteger serial = entry.getUserCertificate().getValue();
      if (Arrays.binarySearch(earlier, serial.longValue()) < 0) {
        added.addFirst(serial);
      }
      if (added.size() > MOST_CERTIFICATES) {
        added.removeLast();
      }
    });
    return added;
  }
}
