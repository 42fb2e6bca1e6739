package io.countersign.protocol.evidence.internal;

import io.countersign.protocol.evidence.Name;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The form in which name rules hold OpenSSH's users and extensions. Release 0.3.0 reads only a few
 * characters there, so any other is written as {@code $$} and four hexadecimal digits. A node of
 * that release thus accepts the record, and refuses the name.
 */
public final class SshNames {
  private static final Pattern ESCAPE = Pattern.compile("\\$\\$([0-9a-f]{4})");

  private SshNames() {}

  /** Returns true if a name stands for itself alone, and shows all of its characters. */
  public static boolean isLiteral(String name) {
    return name.matches("[^,*?]+")
        && name.equals(name.strip())
        && name.codePoints().noneMatch(Name::isControl);
  }

  static String escaped(String name) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if ((c < 0x80 && Character.isLetterOrDigit(c)) || "_.@+$-".indexOf(c) >= 0) {
        text.append(c);
      } else {
        text.append("$$").append(HexFormat.of().toHexDigits(c));
      }
    }
    return text.toString();
  }

  /** Reverses {@link #escaped} for a literal name, and returns any other value as it is. */
  public static String unescaped(String value) {
    String name =
        ESCAPE
            .matcher(value)
            .replaceAll(one ->
                Matcher.quoteReplacement(
                    Character.toString(HexFormat.fromHexDigits(one.group(1)))));
    return isLiteral(name) && escaped(name).equals(value) ? name : value;
  }
}
