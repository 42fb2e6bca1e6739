package io.countersign.deploy.judge;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One request as its client saw it. Times are milliseconds since 1970, 0 for never. */
final class Asked {
  final String id;
  final String mode;
  final String algorithm;
  final long at;
  long accepted;
  long answered;

  /** SHA-256 of each signature that came, hex; each is a file. */
  final List<String> answers = new ArrayList<>();

  /** What the coordinator said in the end, with the ring whole. */
  String state = "";

  /** Agent to what he did last, as far as he was told that it counts. */
  final Map<String, String> decisions = new HashMap<>();

  /** Agents who did not hear whether what they did counts. */
  final Set<String> unsure = new HashSet<>();

  Asked(String id, String mode, String algorithm, long at) {
    this.id = id;
    this.mode = mode;
    this.algorithm = algorithm;
    this.at = at;
  }

  boolean isSigned() {
    return !answers.isEmpty() || state.equals("signed");
  }
}
