package io.countersign.protocol.testing;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.limits.LimitText;
import io.countersign.protocol.evidence.internal.quorum.ApprovalV2;
import io.countersign.protocol.internal.policy.TimeStampAttributes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERGeneralizedTime;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.RSAPublicKey;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.Time;

/** Limits for the key {@code main}, and content to try them with. It may be malformed. */
public final class TestLimits {
  public static final AlgorithmIdentifier RS256 =
      new AlgorithmIdentifier(PKCSObjectIdentifiers.sha256WithRSAEncryption);

  private TestLimits() {}

  /** Reads terms such as {@code +dns:a.org -dns:b.a.org max-lifetime=1d}. */
  public static AccessPolicy.Limits limits(String terms) {
    List<String> permitted = new ArrayList<>();
    List<String> excluded = new ArrayList<>();
    Map<String, Integer> bounds = new HashMap<>();
    for (String term : terms.split(" ", -1)) {
      if (term.startsWith("+") || term.startsWith("-")) {
        (term.startsWith("+") ? permitted : excluded).add(term.substring(1));
      } else if (!term.isEmpty()) {
        String[] parts = term.split("=", 2);
        bounds.put(parts[0], Bound.labelled(parts[0]).orElseThrow().parse(parts[1]));
      }
    }
    return new AccessPolicy.Limits(
        TestRing.MAIN, LimitText.normalized(permitted), LimitText.normalized(excluded), bounds);
  }

  /** Gives the key main these limits, after an upgrade if needed, and returns the new records. */
  public static List<String> limit(TestPeople people, Ring ring, String terms) {
    List<String> records = new ArrayList<>();
    if (!Feature.KEY_FORMATS.in(ring.formatVersion())) {
      records.add(people.upgrade(ring, Feature.KEY_FORMATS.version()));
    }
    records.add(
        people.take(ring, RingChange.of(ring).policy(policy -> policy.with(limits(terms)))));
    return records;
  }

  /** Signs an approval again, with a statement of what was seen. */
  public static SignedApproval stating(
      Seen seen, String approval, AgentKind kind, Jws.Signer card) {
    SignedApproval plain = SignedApproval.again(approval);
    return ApprovalV2.of(plain.approval(), kind, "", Via.NONE)
        .withSeen(seen)
        .sign(plain.jws().keyId(), card);
  }

  /** A TBSCertificate, at first for a day from the given time. */
  public static final class Tbs {
    public X500Name subject = new X500Name("O=Example");
    public ASN1Encodable key = rsa(2048, 65537);
    public Instant from;
    public Instant until;
    public final List<ASN1Encodable> extensions = new ArrayList<>();

    public Tbs(Instant now) {
      from = now;
      until = now.plus(Duration.ofDays(1));
      extensions.add(new Extension(Extension.subjectKeyIdentifier, false, new byte[] {4, 1, 0}));
    }

    public Tbs with(ASN1ObjectIdentifier id, ASN1Encodable value) {
      extensions.add(new Extension(id, true, der(value)));
      return this;
    }

    public Tbs named(GeneralName name) {
      return with(Extension.subjectAlternativeName, new GeneralNames(name));
    }

    public Tbs authority(int pathLength) {
      return with(
          Extension.basicConstraints,
          pathLength < 0 ? new BasicConstraints(true) : new BasicConstraints(pathLength));
    }

    public byte[] encoded() {
      return der(
          sequence(
              new DERTaggedObject(0, new ASN1Integer(2)),
              new ASN1Integer(7),
              RS256,
              new X500Name("CN=Example CA"),
              sequence(new Time(Date.from(from)), new Time(Date.from(until))),
              subject,
              key,
              new DERTaggedObject(3, sequence(extensions.toArray(ASN1Encodable[]::new)))));
    }
  }

  public static ASN1Encodable rsa(int bits, int exponent) {
    RSAPublicKey key =
        new RSAPublicKey(BigInteger.ONE.setBit(bits - 1), BigInteger.valueOf(exponent));
    return sequence(
        new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption), new DERBitString(der(key)));
  }

  public static ASN1Encodable tstInfo(Instant time, int accuracy) {
    return sequence(
        new ASN1Integer(1),
        new ASN1ObjectIdentifier("1.2.3"),
        sequence(
            new AlgorithmIdentifier(NISTObjectIdentifiers.id_sha256),
            new DEROctetString(new byte[32])),
        new ASN1Integer(7),
        new DERGeneralizedTime(Date.from(time)),
        sequence(new ASN1Integer(accuracy)));
  }

  /** Returns signed attributes with the digest of one TSTInfo and a copy of another. */
  public static byte[] timeStamp(ASN1Encodable hashed, ASN1Encodable copy, ASN1Encodable... more) {
    List<ASN1Encodable> all = new ArrayList<>(List.of(more));
    all.add(
        attribute(
            PKCSObjectIdentifiers.pkcs_9_at_contentType, PKCSObjectIdentifiers.id_ct_TSTInfo));
    all.add(
        attribute(
            PKCSObjectIdentifiers.pkcs_9_at_messageDigest,
            new DEROctetString(Octets.of(der(hashed)).sha256().toByteArray())));
    all.add(attribute(PKCSObjectIdentifiers.id_aa_signingCertificateV2, sequence()));
    all.add(attribute(TimeStampAttributes.COPY, copy));
    return der(new DERSet(all.toArray(ASN1Encodable[]::new)));
  }

  public static ASN1Encodable attribute(ASN1ObjectIdentifier type, ASN1Encodable value) {
    return sequence(type, new DERSet(value));
  }

  public static ASN1Encodable sequence(ASN1Encodable... elements) {
    return new DERSequence(elements);
  }

  public static byte[] der(ASN1Encodable value) {
    try {
      return value.toASN1Primitive().getEncoded(ASN1Encoding.DER);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
