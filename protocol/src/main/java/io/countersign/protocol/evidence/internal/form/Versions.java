package io.countersign.protocol.evidence.internal.form;

import java.util.Arrays;
import java.util.OptionalInt;

/**
 * The version rule of all signed and stored formats: a reader looks at the version first, and says
 * so if the data comes from a later build.
 *
 * <p>A JSON format is a record with a component {@code int v}, and {@code Json.read} applies the
 * rule to every such record. A format with several versions has one record for each, and picks it
 * by {@code Json.version}. Other formats use {@link #unreadable} for their message.
 */
public final class Versions {
  /** The JSON field that holds a format's version. */
  public static final String FIELD = "v";

  /**
   * The latest version of ring records and key records that this build reads. A node announces it,
   * and a ring writes no record that one of its nodes cannot read.
   */
  public static final int RECORDS = 6;

  /**
   * The first version of ring records in which a consent carries the devices' votes, naming a build
   * needs consent, and a resharing passes on {@code ContinuityKeys}.
   */
  public static final int PROOFS = 4;

  private static final ClassValue<OptionalInt> LATEST =
      new ClassValue<>() {
        @Override
        protected OptionalInt computeValue(Class<?> type) {
          if (!isVersioned(type)) {
            return OptionalInt.empty();
          }
          ReadsUpTo declared = type.getAnnotation(ReadsUpTo.class);
          return OptionalInt.of(declared == null ? 1 : declared.value());
        }
      };

  private Versions() {}

  /** Returns true if a record of version {@code to} is an upgrade, which changes nothing else. */
  public static boolean isUpgrade(int from, int to) {
    return to > from && Feature.DIRECT_UPGRADE.in(to);
  }

  /** Returns the latest readable version of a type, or empty if the type is not versioned. */
  public static OptionalInt latest(Class<?> type) {
    return LATEST.get(type);
  }

  private static boolean isVersioned(Class<?> type) {
    return type.isRecord()
        && Arrays.stream(type.getRecordComponents())
            .anyMatch(field -> field.getName().equals(FIELD) && field.getType() == int.class);
  }

  /**
   * Returns the error message for an unreadable version, with the next step.
   *
   * @param found a version that this build does not read
   * @param latest the latest one that it does read
   */
  public static String unreadable(long found, int latest) {
    return found > latest
        ? "this is version "
            + found
            + ", this build reads up to "
            + latest
            + "; upgrade Countersign on this machine"
        : "version " + found + " does not exist, the latest is " + latest;
  }
}
