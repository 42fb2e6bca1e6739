package io.countersign.protocol.evidence.internal.request;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The refusals that stood at a signature's handout, as the coordinator's log entry lists them. */
public final class Refusals {
  /** The entry's field. Coordinators up to release 0.3.0 do not write it. */
  public static final String FIELD = "refused";

  /** The entry is part of the evidence, where its size is limited. */
  private static final int MOST = 16;

  private static final int MOST_CHARS = 200;

  private Refusals() {}

  /** Returns {@code approver: reason} for each refusal, given the reasons by approver. */
  public static List<String> lines(Map<String, String> reasons) {
    return new TreeMap<>(reasons)
        .entrySet().stream()
            .limit(MOST)
            .map(one ->
                (one.getKey() + ": " + one.getValue()).codePoints().limit(MOST_CHARS).toArray())
            .map(points -> new String(points, 0, points.length))
            .toList();
  }
}
