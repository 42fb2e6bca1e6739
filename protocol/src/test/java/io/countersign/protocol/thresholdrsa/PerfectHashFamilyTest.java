package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class PerfectHashFamilyTest {
  private static final Threshold THREE_OF_FIVE = new Threshold(3, 5);

  @Test
  void theShippedTableIsTheOneOfTheVectorsAndEveryFamilyVerifies() {
    JsonNode entries = TestFiles.json("vectors/phf-table.json").get("entries");

    assertThat(entries).hasSize(120);
    for (JsonNode entry : entries) {
      Threshold threshold = new Threshold(entry.get("t").asInt(), entry.get("n").asInt());
      PerfectHashFamily family = PerfectHashFamily.of(threshold);
      assertThat(family.rows())
          .isEqualTo(TestVectors.list(entry.get("rows")).stream().map(JsonNode::asText).toList());
      assertThat(family.size()).isEqualTo(entry.get("k").asInt());
    }
  }

  @Test
  void everySetOfTDevicesHasARowThatSeparatesIt() {
    for (Threshold threshold : List.of(THREE_OF_FIVE, new Threshold(4, 8), new Threshold(9, 12))) {
      PerfectHashFamily family = PerfectHashFamily.of(threshold);
      for (List<Integer> signers : threshold.signers()) {
        List<Integer> rows = family.rowsSeparating(signers);
        assertThat(rows).as("%s", signers).isNotEmpty();
        for (int row : rows) {
          assertThat(signers.stream().map(device -> family.colour(row, device)).distinct())
              .hasSize(threshold.t());
        }
      }
    }
  }

  @Test
  void noTMinusOneDevicesHoldAllColoursOfARow() {
    // A device has one colour per row and a row has t colours, so t - 1 devices lack a part of
    // every row.
    for (int n = 2; n <= PerfectHashFamily.DEVICES_MAX; n++) {
      for (int t = 2; t <= n; t++) {
        PerfectHashFamily family = PerfectHashFamily.of(new Threshold(t, n));
        for (int row = 0; row < family.size(); row++) {
          assertThat(family.rows().get(row).chars().distinct()).hasSize(t);
        }
      }
    }
  }

  @Test
  void refusesRowsThatLeaveASetOfDevicesUnseparated() {
    List<String> rows = PerfectHashFamily.of(THREE_OF_FIVE).rows();

    CheckFailed failed =
        Checks.assertFails("phf", () -> PerfectHashFamily.parse(THREE_OF_FIVE, rows.subList(0, 2)));
    assertThat(failed.detail()).contains("no row separates devices [");
    Checks.assertFails("phf", () -> PerfectHashFamily.parse(new Threshold(2, 2), List.of("00")));
  }

  /** With 32 devices the bit masks would overflow, and verification would miss unseparated sets. */
  @Test
  void refusesRowsForMoreDevicesThanItCanVerify() {
    for (int n : new int[] {17, 32, 33, 255}) {
      Threshold threshold = new Threshold(2, n);
      CheckFailed failed =
          Checks.assertFails(
              "phf", () -> PerfectHashFamily.parse(threshold, List.of("0".repeat(n))));
      assertThat(failed.detail()).contains("at most 16 devices");
      Checks.assertFails("phf", () -> PerfectHashFamily.of(threshold));
    }
  }

  @Test
  void refusesRowsOfAnotherLengthOrColour() {
    Threshold all = new Threshold(3, 3);

    assertThat(PerfectHashFamily.parse(all, List.of("210")).colour(0, 1)).isEqualTo(2);
    for (String row : List.of("01", "0123", "013", "01-", "", "01G", "01\u0662")) {
      Checks.assertFails("phf", () -> PerfectHashFamily.parse(all, List.of("012", row)));
    }
    Checks.assertFails("phf", () -> PerfectHashFamily.parse(all, List.of()));
    Checks.assertFails(
        "phf", () -> PerfectHashFamily.parse(new Threshold(11, 11), List.of("0123456789A")));
  }

  @Test
  void acceptsOneTo4096Rows() {
    Threshold both = new Threshold(2, 2);

    assertThat(PerfectHashFamily.parse(both, Collections.nCopies(4096, "01")).size())
        .isEqualTo(4096);
    for (int count : new int[] {0, 4097}) {
      CheckFailed failed =
          Checks.assertFails(
              "phf", () -> PerfectHashFamily.parse(both, Collections.nCopies(count, "01")));
      assertThat(failed.detail()).isEqualTo("need 1 to 4096 rows, got " + count);
    }
  }

  @Test
  void theTableAndTheParserServeSixteenDevices() {
    Threshold all = new Threshold(16, 16);

    assertThat(PerfectHashFamily.parse(all, PhfTable.rows(all)).size()).isEqualTo(1);
  }

  @Test
  void namesTheDevicesThatNoRowSeparates() {
    CheckFailed failed =
        Checks.assertFails(
            "phf", () -> PerfectHashFamily.parse(new Threshold(2, 3), List.of("010")));

    assertThat(failed.detail()).isEqualTo("no row separates devices [1, 3]");
  }

  @Test
  void familiesAreEqualIfThresholdAndRowsAre() {
    Threshold both = new Threshold(2, 2);

    assertThat(PerfectHashFamily.parse(both, List.of("01")))
        .isEqualTo(PerfectHashFamily.parse(both, List.of("01")))
        .isNotEqualTo(PerfectHashFamily.parse(both, List.of("10")))
        .isNotEqualTo(new Object());
    assertThat(PerfectHashFamily.of(Family.POLY, both))
        .isNotEqualTo(PerfectHashFamily.of(Family.POLY, THREE_OF_FIVE));
  }

  @Test
  void aPolynomialHasOneUnnumberedRowThatSeparatesDistinctDevices() {
    PerfectHashFamily family = PerfectHashFamily.parse(Family.POLY, THREE_OF_FIVE, List.of());

    assertThat(family.number(0)).isEqualTo(Enc.NONE);
    assertThat(family.number(1)).isEqualTo(1);
    assertThat(family.separates(Enc.NONE, List.of(1, 2, 5))).isTrue();
    assertThat(family.separates(Enc.NONE, List.of(1, 2, 2))).isFalse();
    assertThat(family.separates(0, List.of(1, 2, 5))).isFalse();
    Checks.assertFails(
        "phf", () -> PerfectHashFamily.parse(Family.POLY, THREE_OF_FIVE, List.of("01201")));
  }

  @Test
  void everySignerSetIsTriedUpToSixteenDevices() {
    assertThat(new Threshold(2, 16).trials()).hasSize(16 * 15 / 2);
    assertThat(new Threshold(2, 17).trials()).hasSize(17);
    assertThatIllegalStateException().isThrownBy(() -> new Threshold(2, 17).signers());
  }
}
