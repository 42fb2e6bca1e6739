package io.countersign.deploy.simulate.internal.life;

import io.countersign.deploy.simulate.internal.runtime.SimulatedClock;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V2TBSCertListGenerator;

/**
 * The revocation lists of a {@link Life}. No list may be signed that undoes an earlier one (I2).
 */
final class Crls {
  private final Cast cast;
  private final World world;

  /** The number of lists drafted. List n revokes the serial numbers 1 to n. */
  private int lists;

  Crls(Cast cast) {
    this.cast = cast;
    this.world = cast.site().world;
  }

  /** Revokes one more certificate, and returns true if the list is signed. */
  boolean revoke() {
    lists++;
    return cast.requester().sign(crl(lists, lists));
  }

  /**
   * Revokes a certificate. A coordinator that has forgotten this then asks for the next list, which
   * people approve because it looks like any other. Devices must refuse it if any t of them include
   * one that signed the first.
   */
  void revokeAndForget() {
    Ring.KeySet key = cast.machines().ring().key(Client.KEY).orElseThrow();
    if (!revoke() || 2 * key.record().threshold() <= key.n()) {
      return;
    }
    Errand forgetful = crl(lists + 1, lists - 1);
    List<String> approvals = cast.people().approveAside(forgetful);
    boolean signed =
        cast.impostor().sign(forgetful, approvals, cast.impostor().holders(Client.KEY)).isPresent();
    if (signed
        && key.recordId().equals(cast.machines().ring().key(Client.KEY).orElseThrow().recordId())) {
      world
          .trace()
          .broken(
              "I2", forgetful.name(), "is signed, and undoes the revocation of serial " + lists);
    }
  }

  @SuppressWarnings("JavaUtilDate") // BouncyCastle's builder requires Date.
  private Errand crl(int number, int serials) {
    Instant now = world.now().truncatedTo(ChronoUnit.SECONDS);
    var list = new V2TBSCertListGenerator();
    list.setSignature(
        new AlgorithmIdentifier(PKCSObjectIdentifiers.sha256WithRSAEncryption, DERNull.INSTANCE));
    list.setIssuer(new X500Name("CN=Simulated CA"));
    list.setThisUpdate(new Time(Date.from(now)));
    list.setNextUpdate(new Time(Date.from(now.plus(Duration.ofDays(7)))));
    Time revoked = new Time(Date.from(SimulatedClock.rightAt(Duration.ZERO)));
    for (int serial = 1; serial <= serials; serial++) {
      list.addCRLEntry(new ASN1Integer(serial), revoked, CRLReason.keyCompromise);
    }
    try {
      list.setExtensions(
          new Extensions(
              new Extension(Extension.cRLNumber, false, new ASN1Integer(number).getEncoded())));
      return cast.requester()
          .errand(
              Client.KEY,
              "crl",
              "crl-" + number,
              Octets.of(list.generateTBSCertList().getEncoded()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
