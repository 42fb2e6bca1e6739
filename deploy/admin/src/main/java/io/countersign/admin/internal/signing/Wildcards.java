package io.countersign.admin.internal.signing;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * A glob without braces, for paths with forward slashes. A match takes time in proportion to the
 * glob's length times the path's. Java's own globs are regular expressions, whose time grows
 * exponentially with the number of stars.
 */
final class Wildcards {
  private static final IntPredicate IN_NAME = sign -> sign != '/';

  private final int[] glob;
  private final List<Step> steps = new ArrayList<>();
  private int at;

  /** A part of a glob. */
  private interface Step {
    /** Returns the positions in a path at which the part can end, given those of its start. */
    BitSet ends(BitSet starts, int[] path);
  }

  /**
   * Reads a glob.
   *
   * @throws IllegalArgumentException if a bracket or a backslash is misplaced
   */
  Wildcards(String text) {
    glob = text.codePoints().toArray();
    while (at < glob.length) {
      steps.add(step());
    }
  }

  boolean matches(String text) {
    int[] path = text.codePoints().toArray();
    BitSet reached = new BitSet();
    reached.set(0);
    for (int i = 0; i < steps.size() && !reached.isEmpty(); i++) {
      reached = steps.get(i).ends(reached, path);
    }
    return reached.get(path.length);
  }

  private Step step() {
    if (take("**/")) {
      return Wildcards::directories;
    }
    if (!isNext("***/") && take("**")) {
      return many(sign -> true);
    }
    int first = next();
    return switch (first) {
      case '*' -> many(IN_NAME);
      case '?' -> one(IN_NAME);
      case '[' -> one(IN_NAME.and(bracket()));
      case '\\' -> one(is(next()));
      default -> one(is(first));
    };
  }

  /** Reads the rest of a bracket expression, in which a backslash is an ordinary character. */
  private IntPredicate bracket() {
    boolean negated = take("!");
    BitSet members = new BitSet();
    while (!take("]")) {
      int first = next();
      int last = !isNext("-]") && take("-") ? next() : first;
      if (last < first || first == '/' || last == '/') {
        throw new IllegalArgumentException("a bracket holds a slash or a reversed range");
      }
      members.set(first, last + 1);
    }
    if (members.isEmpty()) {
      throw new IllegalArgumentException("a bracket is empty");
    }
    return sign -> members.get(sign) != negated;
  }

  private int next() {
    if (at == glob.length) {
      throw new IllegalArgumentException("the glob ends in a bracket or after a backslash");
    }
    return glob[at++];
  }

  private boolean isNext(String signs) {
    return new String(glob, at, Math.min(signs.length(), glob.length - at)).equals(signs);
  }

  private boolean take(String signs) {
    boolean found = isNext(signs);
    at += found ? signs.length() : 0;
    return found;
  }

  private static IntPredicate is(int wanted) {
    return sign -> sign == wanted;
  }

  private static Step one(IntPredicate wanted) {
    return (starts, path) -> {
      BitSet ends = new BitSet();
      for (int i = starts.nextSetBit(0); i >= 0 && i < path.length; i = starts.nextSetBit(i + 1)) {
        ends.set(i + 1, wanted.test(path[i]));
      }
      return ends;
    };
  }

  private static Step many(IntPredicate wanted) {
    return (starts, path) -> {
      BitSet ends = (BitSet) starts.clone();
      for (int i = 0; i < path.length; i++) {
        if (ends.get(i) && wanted.test(path[i])) {
          ends.set(i + 1);
        }
      }
      return ends;
    };
  }

  /** Matches nothing, or anything that ends in a slash. */
  private static BitSet directories(BitSet starts, int[] path) {
    BitSet ends = (BitSet) starts.clone();
    for (int i = starts.nextSetBit(0); i < path.length; i++) {
      if (path[i] == '/') {
        ends.set(i + 1);
      }
    }
    return ends;
  }
}
