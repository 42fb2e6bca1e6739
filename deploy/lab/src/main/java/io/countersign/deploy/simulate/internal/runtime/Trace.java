package io.countersign.deploy.simulate.internal.runtime;

import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The event trace of one run: readable lines, and a digest that identical runs share. */
public final class Trace {
  private static final long PRIME = 0x100000001b3L;

  private final Timeline timeline;
  private final @Nullable Consumer<String> reader;
  private long digest = 0xcbf29ce484222325L;
  private @Nullable String broken;

  /** Creates a trace; {@code reader}, if not null, receives each line. */
  public Trace(Timeline timeline, @Nullable Consumer<String> reader) {
    this.timeline = timeline;
    this.reader = reader;
  }

  /** Adds an event to the readable trace and the digest. */
  public void say(String who, String what) {
    mix(who.hashCode());
    mix(what.hashCode());
    if (reader != null) {
      reader.accept(
          String.format(Locale.ROOT, "%9.4f  %-17s %s", timeline.nanos() / 1e9, who, what));
    }
  }

  /** Adds an event to the digest only. */
  public void mix(long what) {
    digest = (digest ^ what ^ timeline.nanos()) * PRIME;
    digest ^= digest >>> 29;
  }

  /** Reports an invariant violation. The first one ends the run. */
  public void broken(String invariant, String who, String what) {
    if (broken == null) {
      broken = invariant + ": " + who + " " + what;
    }
    say(who, "BREAKS " + invariant + ": " + what);
  }

  public Optional<String> broken() {
    return Optional.ofNullable(broken);
  }

  public String digest() {
    return HexFormat.of().toHexDigits(digest);
  }
}
