package io.countersign.client.ca;

import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.SampleKey;
import io.countersign.protocol.internal.x509.Certificates;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.util.Map;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.ocsp.OCSPObjectIdentifiers;
import org.bouncycastle.asn1.ocsp.OCSPResponse;
import org.bouncycastle.asn1.ocsp.OCSPResponseStatus;
import org.bouncycastle.asn1.ocsp.ResponseBytes;
import org.bouncycastle.asn1.x509.CertificateList;

/** Fuzz targets for the certificate authority's client. */
public final class CaParts {
  private CaParts() {}

  /** Returns the parts for what a coordinator hands out, given samples by {@link SampleKey}. */
  public static Map<String, Entry> signed(byte[] crl, byte[] ocsp) {
    CaKey key = new CaKey("main", SampleKey.PUBLIC);
    return Map.of(
        "signed-crl",
        Part.of(
                Form.OCTETS,
                tbs ->
                    Part.accepted(
                        RevocationList.verified(key, signed(tbs))
                            .map(RevocationList::entries)
                            .isPresent()),
                Der.of(CertificateList.getInstance(crl).getTBSCertList()))
            .refusing(),
        "signed-ocsp",
        Part.of(
                Form.OCTETS,
                tbs ->
                    Part.accepted(OcspResponses.verified(key, response(signed(tbs))).isPresent()),
                OcspResponses.verified(key, ocsp).orElseThrow())
            .refusing(),
        "crl",
        Part.of(
                Form.OCTETS,
                der ->
                    Part.accepted(
                        RevocationList.verified(key, der).map(RevocationList::entries).isPresent()),
                crl)
            .refusing(),
        "ocsp",
        Part.of(
                Form.OCTETS,
                der -> Part.accepted(OcspResponses.verified(key, der).isPresent()),
                ocsp)
            .refusing());
  }

  public static Map<String, Entry> names() {
    return Map.of(
        "subject",
            Part.text(
                    text -> Names.text(Names.subject(text)),
                    "CN=Example CA,O=Example+OU=a\\,b,C=DE",
                    "2.5.4.3=#0c0161")
                .refusing(IllegalArgumentException.class),
        "alternative-name",
            Part.text(
                    text -> Names.text(Names.alternative(text)),
                    "DNS:*.example.org",
                    "IP:2001:db8::1",
                    "IP:10.0.0.1",
                    "email:a@example.org",
                    "URI:https://example.org/a")
                .refusing(IllegalArgumentException.class));
  }

  /** Signs the bytes as they are, even if they are not DER. */
  private static byte[] signed(byte[] content) throws GeneralSecurityException, IOException {
    Signature signer = Signature.getInstance("SHA256withRSA");
    signer.initSign(SampleKey.PAIR.getPrivate());
    signer.update(content);
    ByteArrayOutputStream fields = new ByteArrayOutputStream();
    fields.writeBytes(content);
    Certificates.RS256.encodeTo(fields);
    new DERBitString(signer.sign()).encodeTo(fields);
    byte[] sequence = new DEROctetString(fields.toByteArray()).getEncoded();
    sequence[0] = 0x30; // Only the tag differs.
    return sequence;
  }

  private static byte[] response(byte[] basic) throws IOException {
    return new OCSPResponse(
            new OCSPResponseStatus(OCSPResponseStatus.SUCCESSFUL),
            new ResponseBytes(OCSPObjectIdentifiers.id_pkix_ocsp_basic, new DEROctetString(basic)))
        .getEncoded();
  }
}
