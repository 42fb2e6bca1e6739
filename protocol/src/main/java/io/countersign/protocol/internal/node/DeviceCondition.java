package io.countersign.protocol.internal.node;

import io.countersign.protocol.wire.DeviceProtocol;

/**
 * A reason why a running device cannot sign, which only it can know. It is reported among the
 * alarms for as long as it holds, so that coordinators of every release can read the report.
 */
public enum DeviceCondition {
  /** A share that the record gives it is not on its disk, or is damaged. */
  SHARE_MISSING("share-missing"),
  /** It was restored from a backup, and no record says so yet. */
  RESTORE_UNCONFIRMED("restore-unconfirmed"),
  /** The record does not name the build that it runs. */
  BUILD_NOT_NAMED("build-not-named"),

  /** It still uses a share whose file has since been deleted or changed. */
  SHARE_NOT_STORED("share-not-stored"),
  /** Its site's operator has paused it. */
  PAUSED("paused");

  private final String label;

  DeviceCondition(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }

  public DeviceProtocol.AlarmCount alarm() {
    return new DeviceProtocol.AlarmCount(label, "notice", 1);
  }
}
