package io.countersign.deploy.cli.internal.terminal;

import io.countersign.protocol.internal.text.AddressSecrets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Rules for the arguments of all commands, applied between parsing and execution.
 *
 * <p>An argument whose label lists its values, such as {@code serial|parallel|any}, accepts them in
 * any letter case and with any punctuation. The command sees the label's spelling.
 */
public final class Arguments {
  /** The character that Java puts in place of bytes that it cannot decode. */
  static final String UNDECODABLE = "\ufffd";

  /** Labels of lower-case keywords that are too many to list. */
  private static final Set<String> KEYWORD_LABELS = Set.of("KIND", "FORMAT");

  private static final Pattern ADDRESS_LABEL = Pattern.compile("URL|HOST|ADDRESS");

  /** The options whose login is sent. Any other would be stored, published or printed. */
  private static final Set<String> WITH_LOGIN = Set.of("--from", "--mirror", "--timestamp-url");

  private Arguments() {}

  /**
   * Gives keywords their standard spelling.
   *
   * @throws CommandLine.ParameterException if an argument's bytes could not be decoded, or an
   *     address has a login that its option does not take
   */
  public static void normalize(ParseResult parsed) {
    for (ParseResult command = parsed; command != null; command = command.subcommand()) {
      for (ArgSpec argument : command.matchedArgs()) {
        requireDecoded(argument, command.commandSpec().commandLine());
        refuseLogin(argument, command.commandSpec().commandLine());
        respell(argument);
      }
    }
  }

  /** Removes letter case and punctuation from a keyword. */
  public static String folded(String word) {
    return word.toLowerCase(Locale.ROOT).replaceAll("[-_#.\\s]", "");
  }

  private static void respell(ArgSpec argument) {
    String label = argument.paramLabel();
    if (!label.contains("|") && !KEYWORD_LABELS.contains(label)) {
      return;
    }
    Object value = argument.getValue();
    if (value instanceof String word) {
      argument.setValue(keyword(label, word));
    } else if (value instanceof List<?> words && argument.auxiliaryTypes()[0] == String.class) {
      argument.setValue(words.stream().map(word -> keyword(label, word.toString())).toList());
    }
  }

  private static String keyword(String label, String word) {
    String lower = word.toLowerCase(Locale.ROOT);
    if (KEYWORD_LABELS.contains(label)) {
      return lower;
    }
    // In a label such as DEVICE|all, the device 'a-ll' is not the keyword.
    boolean keywordsOnly = label.equals(label.toLowerCase(Locale.ROOT));
    for (String choice : label.split("\\|", -1)) {
      if (keywordsOnly ? folded(choice).equals(folded(word)) : choice.equals(lower)) {
        return choice;
      }
    }
    return word;
  }

  private static void refuseLogin(ArgSpec argument, CommandLine command) {
    String name =
        argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    if (ADDRESS_LABEL.matcher(argument.paramLabel()).find()
        && !WITH_LOGIN.contains(name)
        && argument.originalStringValues().stream().anyMatch(AddressSecrets::hasLogin)) {
      throw new CommandLine.ParameterException(
          command, name + " takes no user name or password: give the address without them");
    }
  }

  /** Rejects an undecodable argument: another file would be opened, or another text signed. */
  private static void requireDecoded(ArgSpec argument, CommandLine command) {
    for (String word : argument.originalStringValues()) {
      if (word.contains(UNDECODABLE) && !typed(word)) {
        throw new CommandLine.ParameterException(
            command,
            "'"
                + word
                + "' is not valid UTF-8, or not in this locale's encoding: type it in a UTF-8"
                + " locale, such as LC_ALL=C.UTF-8. For a file, use a link that has a UTF-8 name");
      }
    }
  }

  /** Returns true if the process was really given this word: a name may contain U+FFFD itself. */
  private static boolean typed(String word) {
    try {
      byte[] line = Files.readAllBytes(Path.of("/proc/self/cmdline"));
      return bytewise(line).contains(bytewise(word.getBytes(StandardCharsets.UTF_8)));
    } catch (IOException e) {
      return false;
    }
  }

  private static String bytewise(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
