package io.countersign.service.internal.policy;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Refuses the parts of HOCON with which a text could mean something other than its approvers read:
 * a later setting that silently replaces or merges with an earlier one, and invisible characters.
 */
final class PlainSyntax {
  private static final Pattern INVISIBLE =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}\\uFFFD&&[^\\t\\n]]");

  /** A comment, a word with any quoted parts, or a sign. The parser has accepted the text. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "(?:#|//)[^\\n]*+|(?:\"(?:[^\"\\\\]|\\\\.)*+\"|(?!//)[^\\s\\h\"#{}\\[\\],:=])++|[^ \\t\\h]");

  private PlainSyntax() {}

  static void checkCharacters(String text, Findings findings) {
    Matcher hidden = INVISIBLE.matcher(text);
    if (hidden.find()) {
      int point = text.codePointAt(hidden.start());
      findings.add(
          lineAt(text, hidden.start()),
          point == 0xFFFD
              ? "the text is not UTF-8: save the file as UTF-8"
              : "remove the invisible character U+%04X".formatted(point));
    }
    for (String sign : new String[] {"\"\"\"", "+="}) {
      if (text.contains(sign)) {
        findings.add(
            lineAt(text, text.indexOf(sign)),
            sign + " is not allowed in a policy: write each value once, with = and on one line");
      }
    }
  }

  private static int lineAt(String text, int index) {
    return 1 + (int) text.chars().limit(index).filter(one -> one == '\n').count();
  }

  static void checkKeys(String text, Findings findings) {
    Deque<Set<String>> outer = new ArrayDeque<>();
    Set<String> keys = new HashSet<>();
    String last = ",";
    int lastLine = 1;
    int line = 1;
    for (Matcher tokens = TOKEN.matcher(text); tokens.find(); ) {
      String token = tokens.group();
      if (token.equals("\n")) {
        line++;
      } else if (!token.startsWith("#") && !token.startsWith("//")) {
        if ("=:{".contains(token) && isWord(last)) {
          checkKey(last, keys, lastLine, findings);
        }
        if (token.equals("{")) {
          if (last.equals("}") && lastLine == line) {
            findings.add(
                line, "two blocks would be merged: put a comma or a new line between them");
          }
          outer.push(keys);
          keys = new HashSet<>();
        } else if (token.equals("}") && !outer.isEmpty()) {
          keys = outer.pop();
        }
        // HOCON joins the words of a line to one key.
        boolean joined = isWord(token) && isWord(last) && lastLine == line;
        last = joined ? last.substring(last.lastIndexOf(' ') + 1) + " " + token : token;
        lastLine = line;
      }
    }
  }

  private static boolean isWord(String token) {
    return !"{}[],:=".contains(token);
  }

  private static void checkKey(String written, Set<String> keys, int line, Findings findings) {
    String key = written.replaceFirst("^\"(.*)\"$", "$1");
    if (!Words.isName(key)) {
      findings.add(line, Words.quoted(key) + " is not a name: use " + Words.NAME_RULE);
    } else if (!keys.add(key)) {
      findings.add(line, key + " is given twice: keep one");
    }
  }
}
