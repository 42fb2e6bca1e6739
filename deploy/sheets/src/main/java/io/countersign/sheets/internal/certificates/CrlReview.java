package io.countersign.sheets.internal.certificates;

import io.countersign.client.ca.internal.Signatures;
import io.countersign.coordinator.internal.ca.CrlContext;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.inventory.FinishedSshCertificate;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.security.PublicKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.TBSCertList;
import org.bouncycastle.asn1.x509.TBSCertificate;

/**
 * Reviews a CRL of any size by what it changes: the entries that it adds to the key's previous CRL,
 * alters or drops. The coordinator supplies that CRL, so it is used only if the key signed it.
 */
public final class CrlReview {
  private static final int MOST_ENTRIES = 20;
  private static final String UNREADABLE =
      "a certificate from the coordinator cannot be read, so its entry has no name";

  private final Page page;

  /** True if the key certifies for OpenSSH, whose serial numbers are decimal. */
  private final boolean ssh;

  private int total;

  /** The first name of each certificate that is known to be the issuer's, by serial number. */
  private final Map<BigInteger, String> names = new HashMap<>();

  /** The principals of each OpenSSH certificate that the key is known to have signed. */
  private final Map<BigInteger, String> principals = new HashMap<>();

  /** Counts the entries of one kind, and keeps the last few, or all for a full review. */
  private final class Listing {
    private final String label;
    private final Deque<String> lines = new ArrayDeque<>();
    private final List<String> named = new ArrayList<>();
    private int count;

    Listing(String label) {
      this.label = label;
    }

    void add(TBSCertList.CRLEntry entry) {
      String name = names.getOrDefault(serial(entry), principals.get(serial(entry)));
      if (name != null) {
        named.add(name);
      } else if (isSsh(serial(entry)) && named.size() < MOST_ENTRIES) {
        named.add("SSH serial " + serial(entry));
      }
      add((name == null ? "" : name + ", ") + text(entry));
    }

    void add(String line) {
      count++;
      lines.addFirst(line);
      if (!page.isFull() && lines.size() > MOST_ENTRIES) {
        lines.removeLast();
      }
    }

    String subjects() {
      return named.isEmpty() ? Plural.count(count, "certificate") : Headline.some(named, count);
    }

    void show() {
      lines.forEach(line -> page.field(label, line));
      if (count > lines.size()) {
        page.markCut();
        page.field(label, "... and " + (count - lines.size()) + " more");
      }
    }
  }

  private CrlReview(Page page, boolean ssh) {
    this.page = page;
    this.ssh = ssh;
  }

  /**
   * Returns empty if the ring lacks the request's key, or the content is not a TBSCertList in DER.
   *
   * @param content the request's document, already checked against its digest
   * @param context as the coordinator sent it, unverified
   */
  public static Optional<Review> of(
      Ring ring, SigningRequest request, Octets content, CrlContext context, boolean full) {
    return ring.key(request.key())
        .flatMap(key ->
            of(
                key.verificationKey(),
                key.record().purposes().contains(ContentKind.SSH.purpose()),
                content,
                context,
                full));
  }

  /** Returns empty if the content is not a TBSCertList in DER. */
  static Optional<Review> of(
      PublicKey key, boolean ssh, Octets content, CrlContext context, boolean full) {
    Page page = new Page(full);
    Optional<Octets> previous = context.previous();
    try {
      Optional<TbsCrl> verified =
          previous
              .filter(crl -> Signatures.isSignedBy(key, crl.toByteArray()))
              .map(TbsCrl::ofSigned);
      if (previous.isPresent() && verified.isEmpty()) {
        page.warn(
            "the coordinator's previous CRL is not signed by this key: tell your administrator");
      }
      CrlReview review = new CrlReview(page, ssh);
      TbsCrl crl = TbsCrl.of(content);
      for (Octets certificate :
          context.certificates().stream().limit(CrlContext.MOST_CERTIFICATES).toList()) {
        byte[] encoded = certificate.toByteArray();
        if (Signatures.isSignedBy(key, encoded)) {
          review.learnName(encoded, crl.fields().getIssuer());
        } else if (ssh) {
          review.learnPrincipals(certificate, key);
        }
      }
      String title = verified.isPresent() ? review.compare(crl, verified.get()) : review.list(crl);
      return Optional.of(page.finish(ContentKind.CRL.purpose(), title, List.of()));
    } catch (RuntimeException | StackOverflowError e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, and recurses.
      return Optional.empty();
    }
  }

  private void learnName(byte[] der, X500Name issuer) {
    try {
      TBSCertificate certificate = Certificate.getInstance(der).getTBSCertificate();
      if (certificate.getIssuer().equals(issuer)) {
        names.put(
            certificate.getSerialNumber().getValue(), CertificateNames.of(certificate).get(0));
      }
    } catch (RuntimeException | StackOverflowError e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, and recurses.
      page.warn(UNREADABLE);
    }
  }

  private void learnPrincipals(Octets encoded, PublicKey key) {
    FinishedSshCertificate certificate;
    try {
      certificate = FinishedSshCertificate.read(encoded);
    } catch (IllegalArgumentException malformed) {
      page.warn(UNREADABLE);
      return;
    }
    if (certificate.isBy(key)) {
      SshCertificate fields = certificate.fields();
      List<String> all = fields.principals().stream().map(Headline::name).toList();
      principals.put(
          new BigInteger(Long.toUnsignedString(fields.serial())),
          "%s %s (key ID %s)"
              .formatted(
                  fields.host() ? "host" : "user",
                  Headline.some(all, all.size()),
                  Headline.name(fields.id())));
    }
  }

  private void header(TbsCrl crl) {
    TBSCertList fields = crl.fields();
    page.field("issuer", Asn1Text.distinguished(fields.getIssuer()));
    SafeText.warnings("the issuer", fields.getIssuer().toString()).forEach(page::warn);
    page.field("this update", Asn1Text.of(fields.getThisUpdate()));
    page.field(
        "next update",
        fields.getNextUpdate() == null ? "none" : Asn1Text.of(fields.getNextUpdate()));
    page.detail("signature algorithm", Asn1Text.of(fields.getSignature()));
    ExtensionFields.show(fields.getExtensions(), page);
  }

  private String list(TbsCrl crl) {
    page.note("There is no earlier CRL to compare with. The last entry comes first.");
    Listing revoked = new Listing("revoked");
    crl.forEachEntry(revoked::add);
    revoked.show();
    header(crl);
    page.headline(
        Headline.CRL,
        revoked.count == 0 ? "publish an empty list" : "revoke " + revoked.subjects());
    return "a certificate revocation list, entries: " + revoked.count;
  }

  private String compare(TbsCrl crl, TbsCrl previous) {
    Map<BigInteger, Octets> earlier = new LinkedHashMap<>();
    previous.forEachEntry(entry -> earlier.put(serial(entry), encoded(entry)));
    Listing added = new Listing("newly revoked");
    Listing changed = new Listing("changed");
    Listing kept = new Listing("still revoked");
    crl.forEachEntry(entry -> {
      total++;
      Octets before = earlier.remove(serial(entry));
      if (before == null) {
        added.add(entry);
      } else if (!before.equals(encoded(entry))) {
        changed.add(entry);
      } else if (page.isFull()) {
        kept.add(entry);
      } else {
        page.markCut();
      }
    });
    Listing dropped = new Listing("no longer revoked");
    earlier.keySet().forEach(serial -> dropped.add(text(serial)));

    page.headline(Headline.CRL, sentence(added, changed, dropped));
    added.show();
    header(crl);
    BigInteger base = number(previous);
    page.field(
        "compared with",
        "CRL "
            + base
            + " of "
            + Asn1Text.of(previous.fields().getThisUpdate())
            + ", which this key signed");
    if (crl.fields().equals(previous.fields())
        && added.count + changed.count + dropped.count == 0) {
      page.note("That is this CRL: it is signed already.");
    } else if (!number(crl).equals(base.add(BigInteger.ONE))) {
      page.warn(
          "its number is %s, so it does not directly follow CRL %s".formatted(number(crl), base));
    }
    if (dropped.count > 0) {
      page.warn(
          "it drops entries, which is right only for certificates that have expired or were on"
              + " hold");
    }
    List.of(dropped, changed, kept).forEach(Listing::show);
    return "a certificate revocation list, entries: %d (new: %d, changed: %d, dropped: %d)"
        .formatted(total, added.count, changed.count, dropped.count);
  }

  private static String sentence(Listing added, Listing changed, Listing dropped) {
    StringJoiner sentence =
        new StringJoiner("; ").setEmptyValue("renew the list, and revoke nothing new");
    if (added.count > 0) {
      sentence.add("revoke " + added.subjects());
    }
    if (changed.count > 0) {
      sentence.add("change " + Plural.count(changed.count, "revocation"));
    }
    if (dropped.count > 0) {
      sentence.add("drop " + Plural.count(dropped.count, "revocation"));
    }
    return sentence.toString();
  }

  private String text(TBSCertList.CRLEntry entry) {
    return "%s, %s%s"
        .formatted(
            text(serial(entry)),
            Asn1Text.of(entry.getRevocationDate()),
            ExtensionFields.inline(entry.getExtensions(), page));
  }

  private String text(BigInteger serial) {
    String hex = "0x" + serial.toString(16);
    return isSsh(serial) ? "serial %s (%s)".formatted(serial, hex) : "serial " + hex;
  }

  private boolean isSsh(BigInteger serial) {
    return ssh
        && serial.signum() > 0
        && serial.bitLength() <= Long.SIZE
        && !names.containsKey(serial);
  }

  private static BigInteger serial(TBSCertList.CRLEntry entry) {
    return entry.getUserCertificate().getValue();
  }

  private static Octets encoded(TBSCertList.CRLEntry entry) {
    try {
      return Octets.of(entry.getEncoded());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static BigInteger number(TbsCrl crl) {
    CRLNumber number =
        CRLNumber.getInstance(
            Extensions.getExtensionParsedValue(crl.fields().getExtensions(), Extension.cRLNumber));
    return number == null ? BigInteger.ZERO : number.getCRLNumber();
  }
}
