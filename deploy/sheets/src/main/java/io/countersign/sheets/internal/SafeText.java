package io.countersign.sheets.internal;

import io.countersign.protocol.evidence.Name;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Makes untrusted text safe to display, and finds names that are not what they seem. */
public final class SafeText {
  /** Letters and symbols that are drawn as a blank: Hangul fillers and the empty Braille cell. */
  private static final Set<Integer> BLANKS = Set.of(0x115f, 0x1160, 0x2800, 0x3164, 0xffa0);

  /** The scripts that Chinese, Japanese and Korean names mix with Latin (Unicode TS 39, 5.2). */
  private static final Set<Character.UnicodeScript> EAST_ASIAN =
      EnumSet.of(
          Character.UnicodeScript.HAN,
          Character.UnicodeScript.HIRAGANA,
          Character.UnicodeScript.KATAKANA,
          Character.UnicodeScript.BOPOMOFO,
          Character.UnicodeScript.HANGUL);

  private SafeText() {}

  /** Returns the text as one line, with each control or invisible character as its code point. */
  public static String line(String text) {
    StringBuilder safe = new StringBuilder(text.length());
    text.codePoints()
        .forEach(point -> {
          if (isHidden(point)) {
            safe.append("<U+%04X>".formatted(point));
          } else {
            safe.appendCodePoint(point);
          }
        });
    return safe.toString();
  }

  /** Like {@link #line(String)}, cut to {@code most} characters, with a note if it was cut. */
  public static String line(String text, int most) {
    int length = text.codePointCount(0, text.length());
    return length <= most
        ? line(text)
        : "%s... (%d more characters)"
            .formatted(line(text.substring(0, text.offsetByCodePoints(0, most))), length - most);
  }

  /** Quotes free text, without the runs of spaces that could push a part of it onto a new row. */
  public static String quoted(String text) {
    return '"' + line(text).replace("\\", "\\\\").replace("\"", "\\\"").replaceAll(" +", " ") + '"';
  }

  private static boolean isHidden(int point) {
    int type = Character.getType(point);
    return Name.isControl(point)
        || type == Character.FORMAT
        || (type == Character.SPACE_SEPARATOR && point != ' ')
        || BLANKS.contains(point);
  }

  /**
   * Returns the reasons why a name could be mistaken for another.
   *
   * @param what begins each warning, such as {@code the document's name}
   */
  public static List<String> warnings(String what, String name) {
    List<String> warnings = new ArrayList<>();
    Set<Character.UnicodeScript> scripts = EnumSet.noneOf(Character.UnicodeScript.class);
    name.codePoints().mapToObj(Character.UnicodeScript::of).forEach(scripts::add);
    scripts.remove(Character.UnicodeScript.COMMON);
    scripts.remove(Character.UnicodeScript.INHERITED);
    scripts.removeAll(EAST_ASIAN);
    if (scripts.size() > 1) {
      String names =
          scripts.stream()
              .map(script -> script.name().toLowerCase(Locale.ROOT))
              .collect(Collectors.joining(" and "));
      warnings.add("%s mixes %s letters: %s".formatted(what, names, ascii(name)));
    } else if (hasLookAlikes(name)) {
      warnings.add("%s has characters that look like others: %s".formatted(what, ascii(name)));
    }
    if (name.codePoints().anyMatch(SafeText::isHidden) || name.contains("   ")) {
      warnings.add(what + " has invisible characters or a run of spaces");
    }
    return warnings;
  }

  /** Finds variants of ASCII characters, and names wholly of Latin-looking Cyrillic or Greek. */
  private static boolean hasLookAlikes(String name) {
    String twins = "аеорсухіјѕԁԛԝһӏАВЕКМНОРСТХІЈЅοινρΑΒΕΖΗΙΚΜΝΟΡΤΥΧ";
    String variants = "ıɑɡǀ‐‑‒−⁄∕";
    return name.codePoints().anyMatch(point -> variants.indexOf(point) >= 0 || isVariant(point))
        || (name.codePoints().anyMatch(Character::isLetter)
            && name.codePoints()
                .filter(Character::isLetter)
                .allMatch(point -> twins.indexOf(point) >= 0));
  }

  private static boolean isVariant(int point) {
    return point > '~'
        && Normalizer.normalize(Character.toString(point), Normalizer.Form.NFKC)
            .matches("\\p{Graph}+");
  }

  private static String ascii(String text) {
    return text.codePoints()
        .mapToObj(c -> c >= ' ' && c <= '~' ? Character.toString(c) : "<U+%04X>".formatted(c))
        .collect(Collectors.joining());
  }
}
