package io.countersign.deploy.cli.internal.terminal;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Suggests commands when the user types an unknown one. */
final class Suggestions {
  private static final int MOST = 4;

  /** Commands that destroy something, and are offered only for their exact name. */
  private static final Pattern DESTRUCTIVE =
      Pattern.compile("delete|destroy|disarm|erase|remove|retire");

  /** The commands for words that other tools use, by a pattern for the typed command line. */
  private static final Map<String, List<String>> USUAL =
      Map.of(
          "(key )?(rotate|rekey|roll)", List.of("key refresh", "key add"),
          "keys|(key|device|node|ring) (list|ls|show|info|status)|health|info", List.of("status"),
          "keygen|key (create|generate|new)", List.of("key add"),
          "key export", List.of("key public"),
          "stop|halt", List.of("pause", "down"),
          "(key |member |ring )?(freeze|suspend|disable|block)|(key|member|ring) (stop|pause)",
              List.of("pause"),
          "(request )?(reject|deny|decline)", List.of("refuse"),
          "member (remove|delete)", List.of("member revoke"),
          "(request )?grants", List.of("request grant list"),
          "logs?|history|requests", List.of("request list", "ring history", "audit"));

  private Suggestions() {}

  /**
   * Returns commands of the group by their names, and others as whole command lines.
   *
   * @param words the unknown word and those after it. If nothing resembles it, it may be a wrong
   *     group, so the next word is looked up
   */
  static List<String> of(List<String> words, CommandLine group) {
    String typed = words.getFirst().toLowerCase(Locale.ROOT);
    String root = group.getCommandSpec().root().name() + " ";
    String line = (group.getCommandSpec().qualifiedName() + " " + typed).substring(root.length());
    Stream<String> usual =
        USUAL.entrySet().stream()
            .filter(entry -> line.matches(entry.getKey()))
            .flatMap(entry -> entry.getValue().stream())
            .map(command -> root + command);
    List<String> names =
        children(group)
            .map(CommandLine::getCommandName)
            .filter(name -> !DESTRUCTIVE.matcher(name).lookingAt())
            .toList();
    return Stream.of(
            usual,
            nested(typed, group),
            names.stream().filter(name -> isAnagram(typed, name)),
            names.stream().filter(name -> isClose(typed, name)),
            words.stream().skip(1).limit(1).flatMap(next -> nested(next, group)))
        .map(found -> found.limit(MOST).toList())
        .filter(found -> !found.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  private static Stream<CommandLine> children(CommandLine group) {
    return group.getSubcommands().values().stream()
        .filter(child -> !child.getCommandSpec().usageMessage().hidden());
  }

  /** Returns the commands below a group that have this name. "add-key" also finds "key add". */
  private static Stream<String> nested(String typed, CommandLine group) {
    List<String> parts = List.of(typed.split("-", -1));
    List<String> endings =
        List.of(typed, String.join(" ", parts), String.join(" ", parts.reversed()));
    return children(group)
        .flatMap(Suggestions::below)
        .map(command -> command.getCommandSpec().qualifiedName())
        .filter(name -> endings.stream().anyMatch(ending -> name.endsWith(" " + ending)))
        .sorted(Comparator.comparingInt(name -> name.split(" ", -1).length));
  }

  private static Stream<CommandLine> below(CommandLine group) {
    return children(group).flatMap(child -> Stream.concat(Stream.of(child), below(child)));
  }

  private static boolean isAnagram(String typed, String name) {
    return Arrays.equals(typed.chars().sorted().toArray(), name.chars().sorted().toArray());
  }

  /** Returns true for a part of the name, or for one wrong, missing or extra letter. */
  private static boolean isClose(String typed, String name) {
    int shorter = Math.min(typed.length(), name.length());
    int start = 0;
    while (start < shorter && typed.charAt(start) == name.charAt(start)) {
      start++;
    }
    int rest = Math.max(typed.length(), name.length()) - start - 1;
    return (typed.length() > 2 && name.contains(typed))
        || (start + rest <= shorter
            && typed.regionMatches(typed.length() - rest, name, name.length() - rest, rest));
  }
}
