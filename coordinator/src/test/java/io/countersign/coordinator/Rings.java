package io.countersign.coordinator;

import io.countersign.protocol.testing.TestRing;

/** Test rings that are generated once and shared. */
public final class Rings {
  /** 2-of-3 devices, each needing both of its two agents. */
  public static final TestRing SMALL = TestRing.of(2, 3, 2, 2);

  /** 3-of-5 devices, each needing both of its two agents. */
  public static final TestRing LARGE = TestRing.of(3, 5, 2, 2);

  private Rings() {}
}
