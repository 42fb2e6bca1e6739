package io.countersign.deploy.config.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.wire.Refusal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Parses a HOCON file with bounds on its length and nesting depth. */
public final class Hocon {
  private static final int MOST_OCTETS = 256 * 1024;
  private static final int LONGEST_REASON = 1000;

  /** Bounds the parser's time, which is quadratic in the depth of a path such as a.b.c. */
  private static final int LONGEST_LINE = 16 * 1024;

  /** A word processor's quotation mark, outside comments and quoted text. */
  private static final Pattern TYPOGRAPHIC_QUOTE =
      Pattern.compile("^[^#/\"\\n]*[\\u201c\\u201d\\u201e]", Pattern.MULTILINE);

  private Hocon() {}

  /**
   * Parses a hand-written file, or reports a problem and returns an empty configuration. Includes
   * are rejected so that the file is self-contained, and substitutions because they could expand a
   * few lines to gigabytes.
   */
  public static Config parse(Path file, Consumer<String> problems) {
    return text(file, problems)
        .map(text -> parse(text, file.toString(), problems))
        .orElseGet(ConfigFactory::empty);
  }

  /**
   * Like {@link #parse(Path, Consumer)}, and also reports each line on which a name or a value is
   * not UTF-8. Comments may be in any encoding.
   */
  public static Config parseUtf8(Path file, Consumer<String> problems) {
    Config config = parse(file, problems);
    undecodedLines(config.root())
        .sorted()
        .distinct()
        .forEach(line ->
            problems.accept(
                "line %d is in another encoding, such as Windows-1252: save the file as UTF-8"
                    .formatted(line)));
    return config;
  }

  /** Finds the replacement character, which decoding leaves for bytes that are not UTF-8. */
  private static IntStream undecodedLines(ConfigValue value) {
    if (value instanceof ConfigList list) {
      return list.stream().flatMapToInt(Hocon::undecodedLines);
    }
    if (value instanceof ConfigObject object) {
      return object.entrySet().stream()
          .flatMapToInt(one ->
              IntStream.concat(
                  lineIfUndecoded(one.getKey(), one.getValue()), undecodedLines(one.getValue())));
    }
    return lineIfUndecoded(String.valueOf(value.unwrapped()), value);
  }

  private static IntStream lineIfUndecoded(String text, ConfigValue at) {
    return text.contains("\ufffd") ? IntStream.of(at.origin().lineNumber()) : IntStream.empty();
  }

  /**
   * Returns a file's text without a byte-order mark and with LF line ends, or reports a problem.
   */
  public static Optional<String> text(Path file, Consumer<String> problems) {
    try {
      byte[] bytes = TextFile.bytes(file, MOST_OCTETS);
      if (bytes.length <= MOST_OCTETS) {
        return Optional.of(new String(bytes, StandardCharsets.UTF_8).replaceAll("\r\n?", "\n"));
      }
      problems.accept("it has more than " + MOST_OCTETS + " bytes");
    } catch (IOException e) {
      problems.accept("it cannot be read: " + Causes.of(e));
    }
    return Optional.empty();
  }

  /**
   * Like {@link #parse(Path, Consumer)}, for a text of bounded length.
   *
   * @param origin names the text in messages
   */
  public static Config parse(String text, String origin, Consumer<String> problems) {
    return parse(text, origin, problems, why -> problems.accept("it is not HOCON: " + why));
  }

  /**
   * Like {@link #parse(String, String, Consumer)}, but reports syntax errors separately.
   *
   * @param syntaxErrors receives the parser's message, which may quote the text
   */
  public static Config parse(
      String text, String origin, Consumer<String> problems, Consumer<String> syntaxErrors) {
    try {
      if (text.lines().anyMatch(line -> line.length() > LONGEST_LINE)) {
        problems.accept("one of its lines has more than " + LONGEST_LINE + " characters");
      } else if (text.contains("${")) {
        problems.accept("it refers to other values with ${...}: write the values themselves");
      } else if (TYPOGRAPHIC_QUOTE.matcher(text).find()) {
        problems.accept(
            "a value is in typographic quotation marks: write it between straight ones, \"");
      } else {
        Config config =
            ConfigFactory.parseString(
                text,
                ConfigParseOptions.defaults()
                    .setOriginDescription(origin)
                    .setIncluder(new NoIncludes()));
        if (config.isResolved()) {
          return config;
        }
        // This is the only substitution that is written without ${...}.
        problems.accept("it appends to a value with +=: write the whole value with =");
      }
    } catch (com.typesafe.config.ConfigException e) {
      syntaxErrors.accept(Refusal.shown(String.valueOf(e.getMessage()), LONGEST_REASON));
    } catch (StackOverflowError e) { // The parser recurses once for each level.
      problems.accept("it is no configuration: it is nested thousands of levels deep");
    }
    return ConfigFactory.empty();
  }
}
