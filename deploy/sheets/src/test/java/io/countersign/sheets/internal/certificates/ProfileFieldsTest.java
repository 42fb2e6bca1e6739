package io.countersign.sheets.internal.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import java.io.IOException;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x509.AccessDescription;
import org.bouncycastle.asn1.x509.DistributionPoint;
import org.bouncycastle.asn1.x509.DistributionPointName;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.PolicyInformation;
import org.bouncycastle.asn1.x509.PolicyQualifierInfo;
import org.junit.jupiter.api.Test;

class ProfileFieldsTest {
  private final ExtensionsGenerator extensions = new ExtensionsGenerator();

  @Test
  void terminalAndConsoleShowEachUsagePolicyAndAddress() throws IOException {
    add(
        Extension.extendedKeyUsage,
        KeyPurposeId.id_kp_clientAuth,
        KeyPurposeId.id_kp_smartcardlogon,
        KeyPurposeId.id_kp_OCSPSigning,
        new ASN1ObjectIdentifier("1.2.3.40"));
    add(
        Extension.certificatePolicies,
        new PolicyInformation(new ASN1ObjectIdentifier("1.2.3")),
        new PolicyInformation(
            new ASN1ObjectIdentifier("1.2.4"),
            new DERSequence(new PolicyQualifierInfo("https://a.example/cps"))));
    GeneralName[] both = {uri("http://a.example/crl"), uri("http://b.example/crl")};
    add(
        Extension.cRLDistributionPoints,
        new DistributionPoint(new DistributionPointName(new GeneralNames(both)), null, null));
    add(
        Extension.authorityInfoAccess,
        new AccessDescription(AccessDescription.id_ad_ocsp, uri("http://ocsp.example")),
        new AccessDescription(AccessDescription.id_ad_caIssuers, uri("http://a.example/ca")));

    Review review = review();

    assertThat(review.body())
        .containsExactly(
            "used for: clientAuth",
            "used for: smartcardLogon",
            "used for: OCSPSigning",
            "used for: unknown usage 1.2.3.40",
            "policy: 1.2.3",
            "policy: 1.2.4 (cps, \"https://a.example/cps\")",
            "CRL at: \"http://a.example/crl\"",
            "CRL at: \"http://b.example/crl\"",
            "issuer's service: ocsp \"http://ocsp.example\"",
            "issuer's service: caIssuers \"http://a.example/ca\"");
    assertThat(review.items())
        .extracting(item -> item.label() + ": " + item.text())
        .isEqualTo(review.body());
    assertThat(String.join("\n", review.warnings())).contains("log on to Windows", "is revoked");
  }

  @Test
  void nothingUnusualIsLeftOut() throws IOException {
    add(Extension.extendedKeyUsage);
    add(
        Extension.cRLDistributionPoints,
        new DistributionPoint(
            new DistributionPointName(new GeneralNames(uri("a:crl"))),
            null,
            new GeneralNames(uri("a:signer"))));

    assertThat(String.join("\n", review().body())).contains("used for: ()", "a:crl", "a:signer");
  }

  private void add(ASN1ObjectIdentifier id, ASN1Encodable... entries) throws IOException {
    extensions.addExtension(id, false, new DERSequence(entries));
  }

  private Review review() {
    Page page = new Page(false);
    ExtensionFields.show(extensions.generate(), page);
    return page.finish("x509", "", List.of());
  }

  private static GeneralName uri(String text) {
    return new GeneralName(GeneralName.uniformResourceIdentifier, text);
  }
}
