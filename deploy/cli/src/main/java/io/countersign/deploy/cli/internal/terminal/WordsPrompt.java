package io.countersign.deploy.cli.internal.terminal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;

/**
 * Asks whether a file's words are those that its maker reads aloud. Unlike a {@link Confirmation},
 * it takes no answer as a no.
 */
public final class WordsPrompt {
  private WordsPrompt() {}

  /** Returns standard input, or no input with {@code --non-interactive}. */
  public static BufferedReader answers(boolean nonInteractive) {
    return new BufferedReader(
        nonInteractive
            ? new StringReader("")
            : new InputStreamReader(System.in, StandardCharsets.UTF_8));
  }

  /** Returns true if the next line of the answers is a yes. */
  public static boolean confirms(String maker, BufferedReader answers) throws IOException {
    Console.say("Have " + maker + " read their words to you. Type yes if all are the same:");
    String answer = answers.readLine();
    return answer != null && Set.of("y", "yes").contains(answer.strip().toLowerCase(Locale.ROOT));
  }
}
