package io.countersign.admin.internal.signing;

import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.config.internal.Hocon;
import io.countersign.protocol.evidence.Name;
import io.countersign.sheets.internal.SafeText;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the settings of a hand-written HOCON file that says what to sign. Each mistake is reported
 * with its line.
 */
public abstract class SettingsReader {
  /**
   * Matches a setting's name as group 2, or else quoted text, a comment, a word or a brace. HOCON
   * needs no equals sign between a name and an opening brace.
   */
  private static final Pattern TOKEN =
      Pattern.compile(
          "(\"?)([\\w.-]++)\\1(?=(?:\\s++|(?:#|//)[^\\n]*+)*+[=:{])"
              + "|\"\"\"(?s:.*?)\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"|(?:#|//)[^\\n]*+|[\\w.-]++|[{}]");

  protected final Path file;

  protected SettingsReader(Path file) {
    this.file = file;
  }

  protected final ConfigObject parse() {
    Consumer<String> fail =
        why -> {
          throw unusable(why);
        };
    String text = Hocon.text(file, fail).orElseThrow();
    if (text.indexOf('\ufffd') >= 0) {
      throw mistake(lineAt(text, text.indexOf('\ufffd')), "save the file as UTF-8");
    }
    if (text.contains("${")) {
      throw mistake(
          lineAt(text, text.indexOf("${")), "${...} is not expanded: write the value or a pattern");
    }
    ConfigObject root =
        Hocon.parse(text, "line", fail, why -> fail.accept(why.replaceFirst("^line:", "line")))
            .root();
    requireEachOnce(text);
    return root;
  }

  /** Refuses a repeated setting, of which HOCON keeps only the last: items would go unsigned. */
  private void requireEachOnce(String text) {
    Deque<Set<String>> open = new ArrayDeque<>();
    open.push(new HashSet<>());
    Matcher token = TOKEN.matcher(text);
    while (token.find()) {
      if (token.group().equals("{")) {
        open.push(new HashSet<>());
      } else if (token.group().equals("}") && open.size() > 1) {
        open.pop();
      } else if (token.group(2) != null && !addNew(open.element(), token.group(2))) {
        throw mistake(
            lineAt(text, token.start()), "'" + token.group(2) + "' is set twice: set it once");
      }
    }
  }

  /**
   * Records a setting's name, and returns false if it was set before. A path such as {@code
   * crl.key} also conflicts with {@code crl} as a whole.
   */
  private static boolean addNew(Set<String> seen, String name) {
    int dot = name.indexOf('.');
    if (dot < 0) {
      return seen.add(name) && !seen.contains(name + ".");
    }
    seen.add(name.substring(0, dot + 1));
    return seen.add(name) && !seen.contains(name.substring(0, dot));
  }

  private static int lineAt(String text, int index) {
    return 1 + (int) text.chars().limit(index).filter(c -> c == '\n').count();
  }

  protected final void requireKnown(ConfigObject object, List<String> known, String what) {
    for (String name : new TreeSet<>(object.keySet())) {
      if (!known.contains(name)) {
        throw mistake(
            line(object, name),
            "%s has no setting '%s': use %s"
                .formatted(what, Name.printable(name), String.join(", ", known)));
      }
    }
  }

  /** Returns the elements of a list. One text may stand for a list of one. */
  protected final List<ConfigValue> values(ConfigObject object, String name) {
    ConfigValue value = object.get(name);
    if (value instanceof ConfigObject) {
      throw mistake(line(value), "write %s = [ ... ], with square brackets".formatted(name));
    }
    return value instanceof ConfigList list ? list : Optional.ofNullable(value).stream().toList();
  }

  protected final Optional<Path> path(ConfigObject object, String name) {
    try {
      return setting(object, name).map(text -> Path.of(text).normalize());
    } catch (InvalidPathException e) {
      throw mistake(line(object, name), "'" + name + "' is not a path: " + e.getReason());
    }
  }

  protected final Optional<String> word(ConfigObject object, String name) {
    return setting(object, name).map(text -> text.toLowerCase(Locale.ROOT));
  }

  protected final Optional<String> setting(ConfigObject object, String name) {
    return Optional.ofNullable(object.get(name)).map(value -> text(value, name));
  }

  protected final String text(ConfigValue value, String name) {
    boolean single =
        !Set.of(ConfigValueType.LIST, ConfigValueType.OBJECT, ConfigValueType.NULL)
            .contains(value.valueType());
    String text = single ? value.atKey("value").getString("value") : "";
    if (text.isEmpty() || (text.startsWith("'") && text.endsWith("'"))) {
      throw mistake(line(value), "'" + name + "' takes a text between double quotation marks");
    }
    return text;
  }

  protected static int line(ConfigObject object, String name) {
    return line(object.getOrDefault(name, object));
  }

  protected static int line(ConfigValue value) {
    return value.origin().lineNumber();
  }

  /** Returns a message about one line of a file. */
  public static String at(Path file, int line, String what) {
    return file + ", line " + line + ": " + SafeText.line(what);
  }

  protected final AdminException mistake(int line, String what) {
    return new AdminException(Reason.LOCAL, at(file, line, what));
  }

  protected final AdminException unusable(String why) {
    return new AdminException(Reason.LOCAL, "cannot use " + file + ": " + why);
  }
}
