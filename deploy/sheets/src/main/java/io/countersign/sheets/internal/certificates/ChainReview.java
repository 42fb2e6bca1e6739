package io.countersign.sheets.internal.certificates;

import io.countersign.protocol.internal.chain.ChainApproval;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.x509.ChainCertificates;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x500.X500Name;

/** Reviews the import of a CA's chain. It leads with the root, which is what approvers compare. */
public final class ChainReview {
  public static final String KIND = "ca-chain";

  private ChainReview() {}

  /**
   * @param approval with a chain that has passed {@link KeyChain#requireOf}
   */
  public static Review of(String key, ChainApproval approval, Page page) {
    List<Octets> chain = approval.chain();
    Octets last = chain.get(chain.size() - 1);
    X509Certificate top = KeyChain.read(last);
    String topName = name(top.getSubjectX500Principal());
    boolean rooted = ChainCertificates.isIssuedBy(top, top);
    String role = rooted ? "root" : "last certificate";
    page.headline(
        "CA chain", "give key %s a chain up to %s".formatted(key, Headline.name(topName)));
    page.field(role, topName);
    page.field(role + "'s SHA-256", last.sha256().hex());
    page.note(
        "Anybody can make a CA of that name. Get this fingerprint from the CA's owners, and not"
            + " from the requester.");
    if (!rooted) {
      page.field("its issuer", name(top.getIssuerX500Principal()));
      page.warn("the chain ends before its root, so nothing here proves who issued it");
    }
    for (int i = 0; i < chain.size(); i++) {
      show("certificate " + (i + 1), chain.get(i), page);
    }
    return page.finish(
        KIND, "the chain that key %s hands out with its certificates".formatted(key), List.of());
  }

  private static void show(String label, Octets der, Page page) {
    X509Certificate certificate = KeyChain.read(der);
    String subject = name(certificate.getSubjectX500Principal());
    SafeText.warnings("the subject of " + label, subject).forEach(page::warn);
    page.field(label, subject);
    page.field(
        label + " is valid",
        "from %s until %s"
            .formatted(
                certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant()));
    page.field(label + "'s SHA-256", der.sha256().hex());
  }

  private static String name(X500Principal name) {
    return Asn1Text.distinguished(X500Name.getInstance(name.getEncoded()));
  }
}
