package io.countersign.admin.internal.meeting;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExpiryTest {
  private static final Instant NOW = Instant.parse("2031-04-07T12:00:00Z");

  /**
   * Returns the ends of a key that gpg made, which expires on 2034-01-01. Its signing subkeys end
   * on 2030-06-01, on 2031-12-01, on 2031-09-01 (revoked), and never. Its only encryption subkey
   * ends on 2030-07-01.
   */
  private static List<Expiry> ofOpenPgp(boolean hasPrimary) throws IOException {
    try (InputStream file = ExpiryTest.class.getResourceAsStream("subkeys.asc")) {
      return Expiry.ofOpenPgp(OpenPgpCertificate.readOne(file.readAllBytes()), hasPrimary, NOW);
    }
  }

  private static List<Expiry> ofRoot(int certificateDays, int crlDays) {
    Instant end = NOW.plus(Duration.ofDays(certificateDays));
    return Expiry.ofAuthority(
        "root",
        new AuthorityFacts.Stored(
            Optional.of(new AuthorityFacts.Chain("CN=Root", end, end, "root", Optional.empty())),
            Optional.of(
                new AuthorityFacts.Crl(
                    Octets.EMPTY, NOW, Optional.of(NOW.plus(Duration.ofDays(crlDays)))))));
  }

  @Test
  void leavesOutSubkeysThatAreRevokedReplacedOrEndWithThePrimaryKey() throws IOException {
    assertThat(ofOpenPgp(/* hasPrimary= */ true))
        .extracting(one -> one.day().toString())
        .containsExactlyInAnyOrder("2034-01-01", "2031-12-01", "2030-07-01");
  }

  @Test
  void warnsOfEachSubkeyThatDoesNotLastAYear() throws IOException {
    assertThat(Expiry.warnings(ofOpenPgp(/* hasPrimary= */ true), NOW))
        .satisfiesExactlyInAnyOrder(
            line -> assertThat(line).contains("will expire on 2031-12-01", "extend = [ { subkey"),
            line -> assertThat(line).contains("expired on 2030-07-01"));
    assertThat(Expiry.warnings(ofOpenPgp(/* hasPrimary= */ false), NOW))
        .allMatch(line -> line.contains("openpgp adopt"));
  }

  @Test
  void warnsOfARootOrCrlThatDoesNotLastAYear() {
    assertThat(Expiry.warnings(ofRoot(400, 400), NOW)).isEmpty();
    assertThat(Expiry.warnings(ofRoot(400, 364), NOW))
        .singleElement()
        .asString()
        .contains("the CRL of key root", "crl = { key = root, days = 400 }");
    assertThat(Expiry.warnings(ofRoot(364, 400), NOW))
        .singleElement()
        .asString()
        .contains("the CA certificate of key root", "ca init --renew --key root");
  }

  @Test
  void theSoonestEndDatesTheNextMeeting() {
    assertThat(Expiry.deadline(ofRoot(3650, 400), NOW))
        .contains("The next meeting is due before 2032-05-11, for the CRL of key root.");
    assertThat(Expiry.deadline(ofRoot(3650, -1), NOW).orElseThrow())
        .contains("overdue since 2031-04-06");
  }
}
