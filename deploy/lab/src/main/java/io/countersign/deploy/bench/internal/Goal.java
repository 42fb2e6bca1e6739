package io.countersign.deploy.bench.internal;

import io.countersign.deploy.bench.Row;

/**
 * Every target of the benchmarks. All are ratios, and benchmarks/thresholds.md states the same
 * ones.
 */
public enum Goal {
  SIGN(Row.MOST, 0.6),
  VERIFY(Row.MOST, 0.5),
  STATUS(Row.MOST, 0.6),
  RECORDS(Row.MOST, 1.2),
  RECORDS_CHECKED(Row.MOST, 1.3),
  HELP(Row.MOST, 0.5),
  BUILD(Row.MOST, 0.4),
  UP(Row.MOST, 0.3),
  DEMO(Row.MOST, 0.6),
  MEMORY(Row.MOST, 0.4),
  BATCH(Row.LEAST, 0.70),
  REFRESHED(Row.LEAST, 0.70),
  REFRESHED_TO_BATCH(Row.LEAST, 0.9),
  SINGLE(Row.LEAST, 0.45),
  ARITHMETIC(Row.LEAST, 0.65),
  BATCHRATE(Row.LEAST, 1.35),
  BATCH_TO_SINGLE(Row.LEAST, 1),
  RSARATE(Row.LEAST, 1.5),
  EDRATE(Row.LEAST, 2),
  IDLE(Row.MOST, 0.3),
  COST(Row.MOST, 1.45),
  PARTIAL(Row.MOST, 1.05),
  PROOF(Row.MOST, 1.3),
  PROOF_VERIFICATION(Row.MOST, 1.7),
  REFRESHED_PARTIAL(Row.MOST, 1.15);

  private final String bound;
  private final double target;

  Goal(String bound, double target) {
    this.bound = bound;
    this.target = target;
  }

  public double target() {
    return target;
  }

  /** Returns the row that judges a measured ratio. */
  public Row row(String name, double ratio, String detail) {
    return bound.equals(Row.MOST)
        ? Row.atMost(name, ratio, target, "x", detail)
        : Row.atLeast(name, ratio, target, "x", detail);
  }
}
