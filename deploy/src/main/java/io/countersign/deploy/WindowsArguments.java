package io.countersign.deploy;

import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Notices what {@code java.exe} does to arguments: a character outside the system's code page
 * becomes '?', or a similar letter. The environment arrives whole, so the launchers put a copy of
 * the arguments there.
 */
final class WindowsArguments {
  static final String COPY = "COUNTERSIGN_ARGUMENTS";

  private static final String CURE =
      ": write it without such characters, or turn on 'Use Unicode UTF-8 for worldwide language"
          + " support' in Windows' system locale settings";

  private WindowsArguments() {}

  /**
   * Returns why the arguments may not be those that were typed.
   *
   * @param copy null if no launcher started this process
   */
  static Optional<String> damage(List<String> arguments, @Nullable String copy, String codePage) {
    Charset charset =
        Charset.isSupported(codePage) ? Charset.forName(codePage) : StandardCharsets.US_ASCII;
    if (charset.equals(StandardCharsets.UTF_8)) {
      return Optional.empty();
    }
    if (copy == null) {
      return arguments.stream()
          .filter(word -> word.contains("?") && !word.matches("(?is)(--\\S+=)?(pkcs11|https?):.*"))
          .findFirst()
          .map(word ->
              "a '?' in an argument may stand for a character that java.exe dropped: start the"
                  + " command with bin\\countersign.cmd");
    }
    CharsetEncoder encoder = charset.newEncoder();
    return copy.codePoints()
        .boxed()
        .filter(point -> !encoder.canEncode(Character.toString(point)))
        .findFirst()
        .map(point ->
            "an argument has the character U+%04X, which java.exe changes under code page %s%s"
                .formatted(point, charset, CURE));
  }
}
