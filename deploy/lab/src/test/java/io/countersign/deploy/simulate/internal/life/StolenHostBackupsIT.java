package io.countersign.deploy.simulate.internal.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.hosts.ring.CopyTrust;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyReceipt;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.backup.RenewalReport;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sets a {@link Thief} against what {@code status} says of other sites' backups and shares. */
class StolenHostBackupsIT {
  /** A host may have a requester too, as for a standby. That key may speak for any backup. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFalseReceiptCountsForNothingOrNamesItsSigner(boolean renewing) {
    try (Team team = new Team(1)) {
      Thief thief = new Thief(team);
      if (renewing) {
        team.keeping.protect();
      } else {
        team.keeping.backUp();
      }
      String site = thief.others.get(0);
      Custody.Copy copy = team.ring().policy().custody().copiesOf(site).get(0);
      String file = "file" + (renewing ? CopyEntries.contentTag(team.ring(), copy) : "");
      String own =
          CopyReceipt.sign(
              team.ring(),
              copy.id(),
              file,
              site,
              team.world.known().identity(site),
              team.world.now());
      assertThat(shown(team, copy, own)).isEqualTo(CopyState.CURRENT);
      for (String node : List.of(thief.device, Site.COORDINATOR)) {
        assertThat(shown(team, copy, thief.backupReceipt(node, copy, file)))
            .startsWith(CopyState.UNCONFIRMED);
        assertThat(shown(team, copy, own, thief.backupReceipt(node, copy, "")))
            .isEqualTo(CopyState.CURRENT);
      }
      SoftAssertions.assertSoftly(all -> {
        all.assertThat(shown(team, copy)).as("withheld").contains("coordinator");
        String invented = thief.backupReceipt(Client.NAME, copy, file);
        all.assertThat(shown(team, copy, invented)).as("invented").contains(Client.NAME);
        all.assertThat(shown(team, copy, own, invented).contains(Client.NAME))
            .as("a later date, which hides a late renewal")
            .isEqualTo(renewing);
        for (String nothing : List.of("", RenewalReport.NONE.text())) {
          all.assertThat(shown(team, copy, own, thief.backupReceipt(Client.NAME, copy, nothing)))
              .as("withdrawn")
              .contains(Client.NAME);
        }
      });
    }
  }

  @Test
  void aPlanThatGivesUpAKeyNamesWhoseWordItTakes() {
    try (Team team = new Team(2)) {
      team.keeping.lock(Client.KEY, Custody.Storage.REQUEST);
      team.keeping.protect();
      Optional<Facts.Reports> lies =
          new Examiner(team.cast).facts().flatMap(Facts::reports).map(Thief::withLostLocks);
      Facts told =
          new Facts(team.ring(), team.world.now(), lies, List.of())
              .with(team.cast.copies().receipts());
      assertThat(Assessment.of(told).plan())
          .filteredOn(step -> step.command().equals(List.of("key", "delete", Client.KEY)))
          .singleElement()
          .extracting(Step::irreversible)
          .asString()
          .contains("coordinator");
    }
  }

  private static String shown(Team team, Custody.Copy copy, String... receipts) {
    Facts facts =
        new Facts(team.ring(), team.world.now(), Optional.empty(), List.of())
            .with(CopyReceipts.NONE.with(team.ring(), List.of(receipts)));
    List<CopyTrust> trusts =
        CopyTrust.of(facts).stream().filter(one -> one.copy().equals(copy.id())).toList();
    return facts.copies().stream()
            .filter(one -> one.id().equals(copy.id()))
            .findFirst()
            .orElseThrow()
            .text()
        + String.join("\n", CopyTrust.lines(trusts));
  }
}
