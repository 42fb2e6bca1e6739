package io.countersign.deploy.review.internal;

import io.countersign.client.ca.internal.Signatures;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.security.interfaces.RSAPublicKey;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.TBSCertList;

/**
 * Reviews a CRL of any size by what it changes: the entries that it adds to the key's previous CRL,
 * alters or drops. The coordinator supplies that CRL, so it is used only if the key signed it.
 */
public final class CrlReview {
  private static final int MOST_ENTRIES = 20;

  private final Page page;
  private int total;
  private boolean cut;

  /** Counts the entries of one kind, and keeps the last few, or all for a full review. */
  private final class Listing {
    private final String label;
    private final Deque<String> lines = new ArrayDeque<>();
    private int count;

    Listing(String label) {
      this.label = label;
    }

    void add(String line) {
      count++;
      lines.addFirst(line);
      if (!page.isFull() && lines.size() > MOST_ENTRIES) {
        lines.removeLast();
      }
    }

    void show() {
      lines.forEach(line -> page.field(label, line));
      if (count > lines.size()) {
        cut = true;
        page.field(label, "... and " + (count - lines.size()) + " more");
      }
    }
  }

  private CrlReview(Page page) {
    this.page = page;
  }

  /**
   * @param content the request's document, already checked against its digest
   * @param previous the key's newest CRL as the coordinator sent it, unverified
   */
  public static Review of(
      Ring ring, SigningRequest request, Octets content, Optional<Octets> previous, boolean full) {
    return ring.key(request.key())
        .flatMap(key -> of(key.publicKey(), content, previous, full))
        .orElseGet(() -> Review.of(ring, request, content, full));
  }

  /** Returns empty if the content is not a TBSCertList in DER. */
  static Optional<Review> of(
      RSAPublicKey key, Octets content, Optional<Octets> previous, boolean full) {
    Page page = new Page(full);
    try {
      Optional<TbsCrl> verified =
          previous
              .filter(crl -> Signatures.isSignedBy(key, crl.toByteArray()))
              .map(TbsCrl::ofSigned);
      if (previous.isPresent() && verified.isEmpty()) {
        page.warn(
            "the coordinator's previous CRL is not signed by this key: tell your administrator");
      }
      CrlReview review = new CrlReview(page);
      String title = review.show(TbsCrl.of(content), verified);
      Review shown = page.finish(ContentKind.CRL.purpose(), title, List.of());
      return Optional.of(
          new Review(
              shown.kind(),
              title,
              List.of(),
              shown.body(),
              shown.items(),
              shown.cut() || review.cut,
              shown.warnings()));
    } catch (RuntimeException | StackOverflowError e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, and recurses.
      return Optional.empty();
    }
  }

  private String show(TbsCrl crl, Optional<TbsCrl> previous) {
    TBSCertList fields = crl.fields();
    page.field("issuer", fields.getIssuer());
    SafeText.warnings("the issuer", fields.getIssuer().toString()).forEach(page::warn);
    page.field("this update", Asn1Text.of(fields.getThisUpdate()));
    page.field(
        "next update",
        fields.getNextUpdate() == null ? "none" : Asn1Text.of(fields.getNextUpdate()));
    page.field("signature algorithm", Asn1Text.of(fields.getSignature()));
    ExtensionFields.show(fields.getExtensions(), page);
    if (previous.isPresent()) {
      return compare(crl, previous.get());
    }
    page.note("There is no earlier CRL to compare with. The last entry comes first.");
    Listing revoked = new Listing("revoked");
    crl.forEachEntry(entry -> revoked.add(text(entry)));
    revoked.show();
    return "a certificate revocation list, entries: " + revoked.count;
  }

  private String compare(TbsCrl crl, TbsCrl previous) {
    Map<BigInteger, Octets> earlier = new LinkedHashMap<>();
    previous.forEachEntry(entry -> earlier.put(serial(entry), encoded(entry)));
    Listing added = new Listing("newly revoked");
    Listing changed = new Listing("changed");
    Listing kept = new Listing("still revoked");
    crl.forEachEntry(
        entry -> {
          total++;
          Octets before = earlier.remove(serial(entry));
          if (before == null) {
            added.add(text(entry));
          } else if (!before.equals(encoded(entry))) {
            changed.add(text(entry));
          } else if (page.isFull()) {
            kept.add(text(entry));
          } else {
            cut = true;
          }
        });
    Listing dropped = new Listing("no longer revoked");
    earlier.keySet().forEach(serial -> dropped.add("serial 0x" + serial.toString(16)));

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
    List.of(dropped, changed, added, kept).forEach(Listing::show);
    return "a certificate revocation list, entries: %d (new: %d, changed: %d, dropped: %d)"
        .formatted(total, added.count, changed.count, dropped.count);
  }

  private String text(TBSCertList.CRLEntry entry) {
    return "serial 0x%s, %s%s"
        .formatted(
            serial(entry).toString(16),
            Asn1Text.of(entry.getRevocationDate()),
            ExtensionFields.inline(entry.getExtensions(), page));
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
