package io.countersign.client.ca;

import io.countersign.client.ca.internal.Signatures;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERSequenceGenerator;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.TBSCertList;

/** A CRL whose signature has been verified with the CA's key. Immutable. */
public final class RevocationList {
  private final Octets der;
  private final BigInteger number;
  private final Instant thisUpdate;
  private final Optional<Instant> nextUpdate;
  private final Map<BigInteger, Revocation> entries = new LinkedHashMap<>();

  private RevocationList(Octets der) {
    this.der = der;
    TbsCrl crl = TbsCrl.ofSigned(der);
    TBSCertList list = crl.fields();
    CRLNumber given =
        CRLNumber.getInstance(
            Extensions.getExtensionParsedValue(list.getExtensions(), Extension.cRLNumber));
    number = given == null ? BigInteger.ZERO : given.getCRLNumber();
    thisUpdate = Der.instant(list.getThisUpdate());
    nextUpdate = Optional.ofNullable(list.getNextUpdate()).map(Der::instant);
    // Entries share their few distinct times, and parsing a time is slow.
    Map<Object, Instant> times = new LinkedHashMap<>();
    crl.forEachEntry(entry -> {
      BigInteger serial = entry.getUserCertificate().getValue();
      Instant time =
          times.computeIfAbsent(
              entry.getRevocationDate(), _ -> Der.instant(entry.getRevocationDate()));
      CRLReason reason =
          CRLReason.getInstance(
              Extensions.getExtensionParsedValue(entry.getExtensions(), Extension.reasonCode));
      int code = reason == null ? 0 : reason.getValue().intValue();
      entries.put(serial, new Revocation(serial, time, RevocationReason.of(code)));
    });
  }

  /** Returns empty unless the bytes are a CRL that the key signed. */
  static Optional<RevocationList> verified(CaKey key, byte[] der) {
    try {
      return Signatures.rebuilt(key.publicKey(), der).map(RevocationList::new);
    } catch (RuntimeException e) {
      // The key signed something else. Bouncy Castle reports that with many unchecked types.
      return Optional.empty();
    }
  }

  /** Returns the CRL in DER. */
  public byte[] encoded() {
    return der.toByteArray();
  }

  /** Returns the CRL number, or 0 if it has none. */
  public BigInteger number() {
    return number;
  }

  public Instant thisUpdate() {
    return thisUpdate;
  }

  public Optional<Instant> nextUpdate() {
    return nextUpdate;
  }

  public Collection<Revocation> entries() {
    return Collections.unmodifiableCollection(entries.values());
  }

  public Optional<Revocation> find(BigInteger serial) {
    return Optional.ofNullable(entries.get(serial));
  }

  /**
   * Encodes the signed part of the next CRL, one entry at a time. Earlier entries keep their bytes
   * and their order.
   *
   * @param added they come last, and replace earlier entries with their serial numbers
   * @param dropped the serial numbers of earlier entries to leave out
   */
  static byte[] next(
      Issuer issuer,
      BigInteger number,
      Optional<RevocationList> previous,
      Map<BigInteger, Revocation> added,
      Set<BigInteger> dropped,
      Instant thisUpdate,
      Instant nextUpdate) {
    Extension[] extensions = {
      issuer.authorityKeyIdentifier(),
      Der.extension(Extension.cRLNumber, false, new CRLNumber(number))
    };
    try {
      ByteArrayOutputStream revoked = new ByteArrayOutputStream();
      if (previous.isPresent()) {
        TbsCrl.ofSigned(previous.get().der)
            .forEachEntry(entry -> {
              BigInteger serial = entry.getUserCertificate().getValue();
              if (!added.containsKey(serial) && !dropped.contains(serial)) {
                revoked.writeBytes(Der.of(entry));
              }
            });
      }
      added.values().forEach(entry -> revoked.writeBytes(encode(entry)));

      ByteArrayOutputStream out = new ByteArrayOutputStream();
      DERSequenceGenerator list = new DERSequenceGenerator(out);
      list.addObject(new ASN1Integer(BigInteger.ONE)); // Version 2.
      list.addObject(issuer.key().algorithmId());
      list.addObject(issuer.name());
      list.addObject(Der.time(thisUpdate));
      list.addObject(Der.time(nextUpdate));
      if (revoked.size() > 0) {
        DERSequenceGenerator sequence = new DERSequenceGenerator(list.getRawOutputStream());
        revoked.writeTo(sequence.getRawOutputStream());
        sequence.close();
      }
      list.addObject(new DERTaggedObject(0, new Extensions(extensions)));
      list.close();
      return out.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static BigInteger numberAfter(Optional<RevocationList> previous) {
    return previous.map(RevocationList::number).orElse(BigInteger.ZERO).add(BigInteger.ONE);
  }

  private static byte[] encode(Revocation entry) {
    ASN1EncodableVector fields = new ASN1EncodableVector();
    fields.add(new ASN1Integer(entry.serial()));
    fields.add(Der.time(entry.time()));
    if (entry.reason() != RevocationReason.UNSPECIFIED) {
      fields.add(
          new Extensions(
              Der.extension(Extension.reasonCode, false, CRLReason.lookup(entry.reason().code()))));
    }
    return Der.of(new DERSequence(fields));
  }
}
