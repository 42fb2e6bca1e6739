package io.countersign.admin.internal.signing.ca;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.NameRule;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The critical options and extensions of a certificate, from options as for ssh-keygen -O. */
final class SshOptions {
  static final String VERIFY_REQUIRED = "verify-required";
  private static final String NO_TOUCH_REQUIRED = "no-touch-required";
  private static final String FORCE_COMMAND = "force-command";
  private static final String SOURCE_ADDRESS = "source-address";
  private static final String EXTENSION = "extension:";
  private static final String CRITICAL = "critical:";
  private static final List<String> KNOWN_CRITICAL =
      List.of(FORCE_COMMAND, SOURCE_ADDRESS, VERIFY_REQUIRED);
  private static final List<String> PERMISSIONS =
      List.of("X11-forwarding", "agent-forwarding", "port-forwarding", "pty", "user-rc");

  /** OpenSSH reads such a part of an IPv4 address as octal. */
  static final Pattern LEADING_ZERO = Pattern.compile("(^|:)0\\d+\\.|\\.0\\d");

  private final Map<String, String> critical = new HashMap<>();
  private final Map<String, String> flags = new HashMap<>();
  private final Map<String, String> own = new HashMap<>();

  /**
   * @throws IllegalArgumentException if ssh-keygen or sshd would refuse an option, or ignore it
   */
  SshOptions(boolean host, List<String> typed) {
    if (!host) {
      PERMISSIONS.forEach(name -> flags.put("permit-" + name, ""));
    }
    typed.forEach(this::apply);
    if (host && !(critical.isEmpty() && flags.isEmpty())) {
      throw new IllegalArgumentException(
          "a host certificate has no options but extensions of your own: leave --option out");
    }
  }

  Map<String, String> critical() {
    return Map.copyOf(critical);
  }

  Map<String, String> extensions() {
    Map<String, String> all = new HashMap<>(flags);
    all.putAll(own);
    return all;
  }

  private void apply(String option) {
    String[] parts = option.split("=", 2);
    String word = parts[0].toLowerCase(Locale.ROOT);
    if (parts.length == 2 && parts[1].isEmpty()) {
      throw refused(option, "has an empty value: give one, or leave out the =");
    }
    String value = parts.length == 2 ? parts[1] : "";
    if (word.startsWith(EXTENSION)) {
      extension(option, parts[0].substring(EXTENSION.length()), value);
    } else if (word.startsWith(CRITICAL)) {
      if (!KNOWN_CRITICAL.contains(parts[0].substring(CRITICAL.length()))) {
        throw refused(
            option, "is unknown to sshd, which would refuse the certificate: use extension:");
      }
      apply(option.substring(CRITICAL.length()));
    } else if (value.isEmpty()) {
      flag(option, word);
    } else if (word.equals(FORCE_COMMAND)) {
      once(critical, word, value, "give one command");
    } else if (word.equals(SOURCE_ADDRESS)) {
      List.of(value.split(",", -1)).forEach(SshOptions::requireRange);
      once(critical, word, value, "give all ranges in one, separated by commas");
    } else {
      throw unknown(option);
    }
  }

  private void flag(String option, String word) {
    switch (word) {
      case "clear" -> flags.clear();
      case NO_TOUCH_REQUIRED -> flags.put(word, "");
      case "touch-required" -> flags.remove(NO_TOUCH_REQUIRED);
      case VERIFY_REQUIRED -> critical.put(word, "");
      case "no-verify-required" -> critical.remove(VERIFY_REQUIRED);
      default -> {
        String name = permission(word).orElseThrow(() -> unknown(option));
        if (word.startsWith("no-")) {
          flags.remove(name);
        } else {
          flags.put(name, "");
        }
      }
    }
  }

  /** Returns the extension that a word grants or withholds. */
  private static Optional<String> permission(String word) {
    return PERMISSIONS.stream()
        .filter(name -> word.matches("(?i)(permit|no)-" + name))
        .findAny()
        .map(name -> "permit-" + name);
  }

  private void extension(String option, String name, String value) {
    if (!name.matches("[!-~&&[^,*?]]+")) {
      throw refused(option, "needs a name in ASCII without spaces, such as login@github.com");
    }
    boolean flag = name.equals(NO_TOUCH_REQUIRED) || permission(name).equals(Optional.of(name));
    if (flag && value.isEmpty()) {
      flags.put(name, "");
    } else if (flag || permission(name).isPresent() || KNOWN_CRITICAL.contains(name)) {
      throw refused(option, "has the name of one of OpenSSH's options: leave out " + EXTENSION);
    } else {
      once(own, name, value, "give it once");
    }
  }

  private static void once(Map<String, String> pairs, String name, String value, String advice) {
    if (pairs.putIfAbsent(name, value) != null) {
      throw refused(name, "is given twice: " + advice);
    }
  }

  private static void requireRange(String range) {
    if (!range.matches("[\\p{XDigit}.:/]+") || LEADING_ZERO.matcher(range).find()) {
      throw refused(
          SOURCE_ADDRESS,
          "takes addresses and ranges such as 192.0.2.0/24, without names, wildcards, spaces or leading zeros, and not '%s'"
              .formatted(Name.printable(range)));
    }
    try {
      var _ = NameRule.parse("ip:" + range);
    } catch (IllegalArgumentException e) {
      throw refused(SOURCE_ADDRESS, "cannot have " + range + ": " + e.getMessage());
    }
  }

  private static IllegalArgumentException unknown(String option) {
    return new IllegalArgumentException(
        "unknown option '%s': use clear, force-command=COMMAND, source-address=RANGES, verify-required, no-touch-required, extension:NAME=VALUE, or permit- or no- before one of %s"
            .formatted(Name.printable(option), PERMISSIONS));
  }

  private static IllegalArgumentException refused(String option, String why) {
    return new IllegalArgumentException("the option '" + Name.printable(option) + "' " + why);
  }
}
