package io.countersign.deploy.simulate;

import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What happened in one run: a digest that two equal runs share, and lines for a reader. */
final class Trace {
  private static final long PRIME = 0x100000001b3L;

  private final Timeline timeline;
  private final @Nullable Consumer<String> reader;
  private long digest = 0xcbf29ce484222325L;
  private @Nullable String broken;

  /**
   * @param reader is given each line, if anybody reads
   */
  Trace(Timeline timeline, @Nullable Consumer<String> reader) {
    this.timeline = timeline;
    this.reader = reader;
  }

  /** Something happened that a reader of the trace wants to know. */
  void say(String who, String what) {
    mix(who.hashCode());
    mix(what.hashCode());
    if (reader != null) {
      reader.accept(
          String.format(Locale.ROOT, "%9.4f  %-17s %s", timeline.nanos() / 1e9, who, what));
    }
  }

  /** Something happened that only two runs are compared by. */
  void mix(long what) {
    digest = (digest ^ what ^ timeline.nanos()) * PRIME;
    digest ^= digest >>> 29;
  }

  /** Something does not hold that always has to; the first such thing ends the run. */
  void broken(String invariant, String who, String what) {
    if (broken == null) {
      broken = invariant + ": " + who + " " + what;
    }
    say(who, "BREAKS " + invariant + ": " + what);
  }

  Optional<String> broken() {
    return Optional.ofNullable(broken);
  }

  String digest() {
    return HexFormat.of().toHexDigits(digest);
  }
}
