package io.countersign.protocol.ceremony.internal;

import io.countersign.protocol.evidence.internal.form.Versions;
import java.util.Arrays;
import java.util.Optional;

/**
 * The versions of the configuration record that a ring gets only at its creation or by {@code ring
 * upgrade}, each with the matching versions of the ceremony plan and the ring file.
 */
public enum ChosenVersion {
  V5(5, 3, 4, "0.5.0"),
  V6(6, 4, 5, "0.6.0");

  /** The choice without an option. It stays, so that clients of 0.5.0 keep working. */
  public static final ChosenVersion DEFAULT = ofRecords(Versions.DEFAULT_RECORDS).orElseThrow();

  public static final ChosenVersion LATEST = ofRecords(Versions.RECORDS).orElseThrow();

  private final int records;
  private final int plan;
  private final int ringFile;
  private final String release;

  ChosenVersion(int records, int plan, int ringFile, String release) {
    this.records = records;
    this.plan = plan;
    this.ringFile = ringFile;
    this.release = release;
  }

  public int records() {
    return records;
  }

  /** Returns the version of ceremony plans whose ring starts at this record version. */
  public int plan() {
    return plan;
  }

  /** Returns the version of ring files whose ring starts at this record version. */
  public int ringFile() {
    return ringFile;
  }

  /** Returns the first release that reads this record version. */
  public String release() {
    return release;
  }

  public static Optional<ChosenVersion> ofRecords(int version) {
    return Arrays.stream(values()).filter(one -> one.records == version).findFirst();
  }

  public static Optional<ChosenVersion> ofPlan(int version) {
    return Arrays.stream(values()).filter(one -> one.plan == version).findFirst();
  }

  public static Optional<ChosenVersion> ofRingFile(int version) {
    return Arrays.stream(values()).filter(one -> one.ringFile == version).findFirst();
  }
}
