package io.countersign.admin.internal.signing.agenda;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import io.countersign.client.internal.openpgp.CertificateEdits.Cause;
import io.countersign.client.internal.openpgp.Expiry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AgendaTest {
  private static final String OLD = "1234E56789012345678901234567890123456789";
  private static final String DAILY = "0123456789012345678901234567890123456789";
  private static final String KEPT = "A".repeat(40);
  private static final String DEV = "B".repeat(40);
  private static final String EXAMPLE =
      """
      published = "master.asc"
      date = 2031-04-07
      extend = [ { expires = 2y }, { subkey = %s, expires = 2032-06-01 } ]
      bind = [ { subkey = %s, from = "offer.asc", expires = 400d } ]
      add-user-id = "Zoë <new@example.org>"
      revoke = [ { user-id = "Old <old@example.org>" }, { subkey = %s, reason = retired } ]
      certify = [ { keys = ["%s"], from = "developers.asc", expires = never } ]
      crl = { key = root, days = 400 }
      """
          .formatted(KEPT, DAILY, OLD, "bbbb ".repeat(10));

  @TempDir Path dir;

  private Agenda read(String text) throws IOException {
    return Agenda.read(Files.writeString(dir.resolve("agenda.conf"), text));
  }

  @Test
  void readsEveryItemInTheOrderOfItsEffect() throws IOException {
    Agenda agenda = read(EXAMPLE);

    assertThat(agenda.published()).contains(dir.resolve("master.asc"));
    assertThat(agenda.date()).contains(LocalDate.of(2031, 4, 7));
    assertThat(agenda.crl()).contains(new Agenda.Crl(8, "root", Duration.ofDays(400)));
    assertThat(agenda.items())
        .containsExactly(
            new Agenda.AddUserId(5, "Zoë <new@example.org>"),
            new Agenda.RevokeUserId(6, "Old <old@example.org>"),
            new Agenda.RevokeSubkey(6, OLD, Cause.RETIRED),
            new Agenda.Extend(3, Optional.empty(), new Expiry("2y")),
            new Agenda.Extend(3, Optional.of(KEPT), new Expiry("2032-06-01")),
            new Agenda.Bind(4, DAILY, Optional.of(dir.resolve("offer.asc")), new Expiry("400d")),
            new Agenda.Certify(
                7, DEV, dir.resolve("developers.asc"), List.of(), new Expiry("never")));
  }

  @Test
  void readsAFileAsWindowsSavesIt() throws IOException {
    assertThat(read("\ufeff" + EXAMPLE.replace("\n", "\r\n"))).isEqualTo(read(EXAMPLE));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "certfy = []| line 2: an agenda has no setting 'certfy'",
        "extend = [ {} ]| line 2: the item needs 'expires'",
        "extend = 2y| line 2: write an item of 'extend' as",
        "extend = [ { expires = 1y }, { expires = 2y } ]| is about this key too",
        "extend = [ { subkey = FPR, expires = 1y } ], revoke = [ { subkey = FPR } ]| is about this key too",
        "add-user-id = a, revoke = [ { user-id = a } ]| is about this user ID too",
        "revoke = [ { reason = retired } ]| write each item of 'revoke' as",
        "revoke = [ { user-id = a, subkey = FPR } ]| write each item of 'revoke' as",
        "revoke = [ { subkey = FPR, reason = lost } ]| 'reason' is superseded",
        "bind = [ { subkey = 89ABCDEF, expires = 1y } ]| a whole fingerprint",
        "certify = [ { from = a, expires = 1y } ]| the item needs 'keys'",
        "certify = [ { keys = FPR, from = a, user-ids = [], expires = 1y } ]| 'user-ids' names some",
        "certify = [], certify = []| 'certify' is set twice",
        "crl { key = root, days = 1 }, crl { key = inter, days = 1 }| 'crl' is set twice",
        "crl { key = root, days = 1 }, crl.key = inter| 'crl.key' is set twice",
        "crl.key = inter, \"crl\" { key = root, days = 1 }| 'crl' is set twice",
        "add-user-id = \"a: b\", add-user-id = \"c\"| 'add-user-id' is set twice",
        "crl = { key = root }| the item needs 'days'",
        "crl = { key = \"../a\", days = 1 }| the name of a key",
        "add-user-id = a, date = 2031-02-30| the day of the meeting",
        "date = 2031-04-07| it has nothing to sign"
      })
  void namesAMistake(String line, String message) {
    assertThatThrownBy(() -> read("published = a\n" + line.replace("FPR", KEPT)))
        .isInstanceOf(AdminException.class)
        .hasMessageContaining(message);
  }

  @Test
  void takesNeitherQuotedTextNorTwoPathsForARepeatedSetting() throws IOException {
    Agenda agenda =
        read("published = a, add-user-id = [\"a{b\", \"a{c\"], crl.key = root, crl.days = 1");

    assertThat(agenda.items()).hasSize(2);
    assertThat(agenda.crl()).isPresent();
  }

  @Test
  void needsThePublishedKeyForEverythingButACrl() throws IOException {
    assertThat(read("crl = { key = root, days = 1 }").published()).isEmpty();
    assertThatThrownBy(() -> read("add-user-id = a")).hasMessageContaining("add published =");
  }

  @Test
  void refusesMoreItemsThanABatchHolds() {
    String keys =
        IntStream.rangeClosed(0, 1000)
            .mapToObj("%040x"::formatted)
            .collect(Collectors.joining("\n"));

    assertThatThrownBy(
            () -> read("certify = [ { from = a, expires = 1y, keys = [" + keys + "] } ]"))
        .hasMessageContaining("at most 1000 signatures");
  }
}
