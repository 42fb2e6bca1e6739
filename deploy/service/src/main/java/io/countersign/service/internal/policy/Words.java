package io.countersign.service.internal.policy;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** The spelling of names and of enum constants in policies and calls. */
final class Words {
  static final String NAME_RULE = "1 to 64 of a-z, 0-9 and '-', starting with a letter or digit";

  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,63}");
  private static final int LONGEST_SHOWN = 80;

  private Words() {}

  static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static <E extends Enum<E>> Optional<E> find(E[] constants, String word) {
    return Arrays.stream(constants).filter(one -> one.toString().equals(word)).findFirst();
  }

  static List<String> all(Enum<?>[] constants) {
    return Arrays.stream(constants).map(Enum::toString).toList();
  }

  /** Quotes untrusted text for a message, shortened and in printable ASCII. */
  static String quoted(String text) {
    String start = text.length() > LONGEST_SHOWN ? text.substring(0, LONGEST_SHOWN) + "..." : text;
    return "'" + start.replaceAll("[^ -~]", "?") + "'";
  }
}
