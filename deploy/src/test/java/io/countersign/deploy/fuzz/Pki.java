package io.countersign.deploy.fuzz;

import io.countersign.client.ca.CaParts;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.CertificateProfile;
import io.countersign.client.ca.CertificateRequest;
import io.countersign.client.ca.internal.DeviceCrls;
import io.countersign.client.ca.internal.PkiFile;
import io.countersign.client.ca.internal.Serials;
import io.countersign.coordinator.internal.ca.CaArchiveParts;
import io.countersign.coordinator.internal.ca.CaStoreParts;
import io.countersign.deploy.config.internal.CertificateReader;
import io.countersign.deploy.web.internal.PemIdentity;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRevision;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.manufacturer.SecurityCertificate;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.link.LinkException;
import io.countersign.protocol.internal.link.TerminalCertificate;
import io.countersign.protocol.internal.policy.LimitRule;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.testing.TestCrls;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.logon.CrlParts;
import io.countersign.sheets.internal.documents.Reviewer;
import java.io.IOException;
import java.math.BigInteger;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.X509CRLHolder;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.cert.ocsp.BasicOCSPResp;
import org.bouncycastle.cert.ocsp.BasicOCSPRespBuilder;
import org.bouncycastle.cert.ocsp.CertificateID;
import org.bouncycastle.cert.ocsp.CertificateStatus;
import org.bouncycastle.cert.ocsp.OCSPRespBuilder;
import org.bouncycastle.cert.ocsp.RespID;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.bc.BcDigestCalculatorProvider;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/** Fuzzes what a certificate authority signs, with limits in force, and the files that it reads. */
final class Pki {
  private static final List<String> LIMITED = List.of("x509", "crl", "ocsp", "timestamp");
  private static final GeneralName HOST = new GeneralName(GeneralName.dNSName, "www.example.org");

  private static final String PROFILES =
      """
      version = 1
      profiles = [
        { name = peer, usages = [ clientAuth, "1.2.3" ], key-usages = digitalSignature, lifetime = 90 days
          policies = [ "1.2.4", { id = "1.2.5", cps = "https://pki.test/cps" } ], crl-urls = "http://pki.test/a.crl" }
        { name = issuer, ca = true, path-length = 0, permit-dns = example.org }
      ]
      """;

  private Pki() {}

  static Map<String, Entry> parts() throws Exception {
    X509Certificate certificate = SampleKey.certificate(KeyPurposeId.id_kp_serverAuth);
    Date now = Date.from(Scene.NOW);
    Date soon = Date.from(Scene.NOW.plusSeconds(600));
    CertificateID id =
        new CertificateID(
            new BcDigestCalculatorProvider().get(CertificateID.HASH_SHA1),
            new X509CertificateHolder(certificate.getEncoded()),
            BigInteger.TWO);
    BasicOCSPResp ocsp =
        new BasicOCSPRespBuilder(new RespID(SampleKey.NAME))
            .addResponse(id, CertificateStatus.GOOD, now, soon)
            .build(SampleKey.content(), null, now);
    X509CRLHolder crl =
        new X509v2CRLBuilder(SampleKey.NAME, now)
            .setNextUpdate(soon)
            .addCRLEntry(BigInteger.TWO, now, 1)
            .addExtension(Extension.cRLNumber, false, new ASN1Integer(1))
            .build(SampleKey.content());
    Extension names =
        new Extension(Extension.subjectAlternativeName, false, new GeneralNames(HOST).getEncoded());
    PKCS10CertificationRequest csr =
        new JcaPKCS10CertificationRequestBuilder(SampleKey.NAME, SampleKey.PUBLIC)
            .addAttribute(PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, new Extensions(names))
            .build(SampleKey.content());
    byte[] tbsCrl = crl.toASN1Structure().getTBSCertList().getEncoded();
    byte[] pem = PkiFile.CERTIFICATE.pem(certificate.getEncoded());
    Map<String, Entry> parts =
        new HashMap<>(
            CaParts.signed(crl.getEncoded(), new OCSPRespBuilder().build(0, ocsp).getEncoded()));
    parts.putAll(CaStoreParts.of(certificate.getEncoded()));
    parts.put("logon-crl", CrlParts.file(crl.getEncoded()));
    parts.putAll(
        toBeSigned(
            tbsCrl,
            ocsp.getTBSResponseData(),
            csr.toASN1Structure().getCertificationRequestInfo().getEncoded()));
    parts.put(
        "large-crl",
        Part.of(
                Form.OCTETS,
                der -> TbsCrl.of(Octets.of(der)).forEachEntry(entry -> {}),
                tbsCrl,
                TestCrls.crl(1, 2, 3, 4))
            .refusing(IllegalArgumentException.class));
    parts.put(
        "csr",
        Part.file(
                Form.OCTETS,
                file -> CertificateRequest.read(file).subject(),
                csr.getEncoded(),
                PkiFile.REQUEST.pem(csr.getEncoded()))
            .refusing(IllegalArgumentException.class, IOException.class));
    parts.put(
        "ca-certificates",
        Part.file(
                Form.OCTETS, CertificateAuthority::readCertificates, certificate.getEncoded(), pem)
            .refusing(IllegalArgumentException.class, IOException.class));
    parts.put(
        "certificates",
        Part.file(Form.OCTETS, CertificateReader::read, certificate.getEncoded(), pem)
            .refusing(IOException.class));
    parts.put(
        "web-certificates",
        Part.file(Form.TEXT, PemIdentity::certificates, pem).refusing(IOException.class));
    parts.put(
        "serials",
        Part.file(Form.TEXT, Serials::read, Scene.utf8("# lost\nserial=0A1B\n0x2c\n01:02:03\n"))
            .refusing(IllegalArgumentException.class, IOException.class));
    parts.put(
        "certificate-facts",
        Part.of(
                Form.OCTETS,
                der -> CertificateType.X509.facts(Octets.of(der)).hasName("a"),
                certificate.getEncoded())
            .refusing(IllegalArgumentException.class));
    parts.putAll(subjects());
    parts.putAll(CaArchiveParts.of(certificate.getEncoded()));
    parts.put(
        "profiles",
        Part.file(Form.TEXT, file -> CertificateProfile.read(file, "peer"), Scene.utf8(PROFILES))
            .refusing(IllegalArgumentException.class, IOException.class));
    parts.put(
        "device-crls",
        Part.json(
                json -> DeviceCrls.read(json).problem("main"),
                Map.of(
                    "devices",
                    List.of(Map.of("name", "a", "number", "2", "ahead", true, "missing", 1)),
                    "silent",
                    List.of("b"),
                    "missing",
                    List.of("0a:1:1")))
            .refusing(IllegalArgumentException.class));
    return parts;
  }

  /** Returns parts for the readers of a certificate's subject. */
  static Map<String, Part> subjects() throws IOException, OperatorCreationException {
    Date now = Date.from(Scene.NOW);
    X500Name subject = new X500Name("CN=Model,OU=Group,2.5.4.13=Standard,SERIALNUMBER=A-1");
    byte[] sample =
        new JcaX509v3CertificateBuilder(
                SampleKey.NAME, BigInteger.ONE, now, now, subject, SampleKey.PUBLIC)
            .build(SampleKey.content())
            .getEncoded();
    return Map.of(
        "security-certificate",
            Part.of(Form.OCTETS, der -> SecurityCertificate.read(Octets.of(der).hex()), sample),
        "terminal-subject",
            Part.of(
                    Form.OCTETS,
                    der -> TerminalCertificate.serialOf(Certificates.read(Octets.of(der))),
                    sample)
                .refusing(CertificateException.class, LinkException.class),
        "logon-subject", CrlParts.subject(sample));
  }

  private static Map<String, Entry> toBeSigned(byte[] crl, byte[] ocsp, byte[] csr) {
    Ring ring = People.RING.snapshot();
    KeyRevision revision =
        KeyRevision.of(ring.key(TestRing.MAIN).orElseThrow(), Purposes.of(LIMITED), false);
    Octets signature =
        TestPurposes.sign(
            Scene.MEMORY.dealing(TestRing.MAIN), revision.algorithm(), revision.unsigned());
    People.CARDS.take(ring, RingChange.of(ring).reviseKey(revision, signature));
    AccessPolicy.Limits limits =
        TestLimits.limits(
            "+dns:example.org +email:example.org +uri:example.org +ip:10.0.0.0/8 +subject:O=Example -dns:bad.example.org"
                + " max-lifetime=90d max-backdating=1h max-path-length=1 min-key-bits=2048 max-crl-validity=7d max-ocsp-validity=7d time-tolerance=5s");
    People.CARDS.take(ring, RingChange.of(ring).policy(policy -> policy.with(limits)));
    Ring.KeySet key = ring.key(TestRing.MAIN).orElseThrow();
    byte[] leaf =
        new TestLimits.Tbs(Scene.NOW)
            .with(
                Extension.subjectAlternativeName,
                new GeneralNames(
                    new GeneralName[] {
                      HOST,
                      new GeneralName(GeneralName.rfc822Name, "ada@example.org"),
                      new GeneralName(GeneralName.iPAddress, "10.0.0.1"),
                      new GeneralName(
                          GeneralName.uniformResourceIdentifier, "https://example.org/a")
                    }))
            .encoded();
    byte[] authority =
        new TestLimits.Tbs(Scene.NOW)
            .authority(0)
            .with(Extension.keyUsage, new KeyUsage(KeyUsage.keyCertSign))
            .with(
                Extension.nameConstraints,
                new NameConstraints(new GeneralSubtree[] {new GeneralSubtree(HOST)}, null))
            .encoded();
    ASN1Encodable info = TestLimits.tstInfo(Scene.NOW, 5);
    byte[][] samples = {
      leaf, authority, crl, ocsp, csr, TestLimits.timeStamp(info, info), TestLimits.der(info)
    };
    Map<String, SigningRequest> requests = new HashMap<>();
    LIMITED.forEach(purpose -> requests.put(purpose, People.request(purpose, leaf).request()));
    return Map.of(
        "limits",
            Part.of(
                    Form.OCTETS,
                    content -> {
                      SigningRequest request = requests.get(ContentKind.of(content).purpose());
                      if (request != null) {
                        Part.refusedBy(
                            EvidenceException.class,
                            () ->
                                LimitRule.require(
                                    ring, key, request, Octets.of(content), Scene.NOW));
                      }
                      Part.accepted(ContentKind.ofSigningInput(content).isPresent());
                    },
                    samples)
                .refusing(),
        "review",
            Part.of(
                    Form.OCTETS,
                    content ->
                        Reviewer.review(ring, Scene.REQUEST.request(), Octets.of(content), true)
                            .lines(),
                    samples)
                .refusing());
  }
}
