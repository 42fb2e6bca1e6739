package io.countersign.deploy.cli.internal.terminal;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The {@code --yes} option, and the question before an approval or a step that cannot be undone.
 * Only that option or a typed answer is a yes. The question is put at the terminal even if the
 * output is piped; without a terminal, or with {@code --non-interactive}, the command is refused.
 */
public final class Confirmation {
  /** A terminal that can be asked a question. */
  public interface Terminal {
    /** Returns the typed line, or null at the end of input. */
    @Nullable String ask(String question);

    /** Shows lines that were written to standard error, if that went elsewhere. */
    default void repeat(List<String> lines) {}
  }

  @Option(
      names = {"-y", "--yes"},
      description =
          "Do not ask for confirmation. Without a terminal, an approval or a step that cannot be"
              + " undone needs this option.")
  private boolean yes;

  private final Supplier<Optional<Terminal>> controlling;
  private final Supplier<Optional<Terminal>> console;
  private boolean insists;

  public Confirmation() {
    this(ControllingTerminal::find, Confirmation::systemTerminal);
  }

  /**
   * @param controlling finds the terminal from which the process was started
   * @param console finds it only if it is also the standard input and output
   */
  Confirmation(Supplier<Optional<Terminal>> controlling, Supplier<Optional<Terminal>> console) {
    this.controlling = controlling;
    this.console = console;
  }

  /** Returns the terminal at which a question is put, or nothing if none is put. */
  public Optional<Terminal> terminal(boolean nonInteractive) {
    return yes || nonInteractive ? Optional.empty() : controlling.get();
  }

  /**
   * Shows on standard error what is about to happen, then asks whether to go on.
   *
   * @throws CommandFailure if the answer is not yes, or nobody can be asked
   */
  public void require(List<String> consequences, boolean nonInteractive) {
    if (!agrees(consequences, nonInteractive)) {
      throw new CommandFailure(ExitCode.LOCAL, RingUpdater.NOT_CONFIRMED);
    }
  }

  /**
   * Has an approver type the whole word "yes".
   *
   * @param sheet the lines about the request that were written to standard error
   * @param checked what the approver has checked, which ends the sheet if no question is put
   * @param recap the lines before the question, which say that too
   * @throws CommandFailure if the answer is not yes, or nobody can be asked
   */
  public void requireApproval(
      String name,
      List<String> sheet,
      List<String> checked,
      List<String> recap,
      boolean nonInteractive) {
    Optional<Terminal> terminal = terminal(nonInteractive);
    if (terminal.isEmpty()) {
      checked.forEach(Console::say);
      if (yes) {
        return;
      }
      throw new CommandFailure(
          ExitCode.REFUSED, "nothing is signed: " + unasked(nonInteractive, "approve"));
    }
    terminal.get().repeat(sheet);
    String answer =
        terminal
            .get()
            .ask(
                "\n%s\n%s, is this what you approve? Type yes: "
                    .formatted(String.join("\n", recap), name));
    if (answer == null || !answer.strip().equals("yes")) {
      throw new CommandFailure(ExitCode.REFUSED, "not confirmed, so nothing is signed");
    }
  }

  /** Returns a listener that prints to standard error, and asks as {@link #require} does. */
  public Listener listener(boolean nonInteractive) {
    return printing(consequences -> agrees(consequences, nonInteractive));
  }

  /**
   * Returns a listener for a step that approvers have yet to decide, or that can be undone. It asks
   * only a person who reads the output, and lets a script go ahead.
   */
  public Listener advisory(boolean nonInteractive) {
    return printing(consequences -> {
      if (insists) {
        return agrees(consequences, nonInteractive);
      }
      consequences.forEach(Console::say);
      return yes || nonInteractive || console.get().map(Confirmation::continues).orElse(true);
    });
  }

  /** Makes {@link #advisory} listeners ask as {@link #require} does, because nobody else will. */
  public void insist() {
    insists = true;
  }

  private boolean agrees(List<String> consequences, boolean nonInteractive) {
    consequences.forEach(Console::say);
    if (yes) {
      return true;
    }
    Terminal terminal =
        terminal(nonInteractive)
            .orElseThrow(() ->
                new CommandFailure(
                    ExitCode.LOCAL, "nothing was changed: " + unasked(nonInteractive, "go ahead")));
    terminal.repeat(consequences);
    return continues(terminal);
  }

  private static boolean continues(Terminal terminal) {
    String answer = terminal.ask("Continue? [y/N] ");
    return answer != null && Set.of("y", "yes").contains(answer.strip().toLowerCase(Locale.ROOT));
  }

  private static String unasked(boolean nonInteractive, String verb) {
    return (nonInteractive
            ? "--non-interactive forbids the question"
            : "there is no terminal at which to ask")
        + ", so add --yes to "
        + verb;
  }

  private static Listener printing(Predicate<List<String>> question) {
    return new Listener() {
      @Override
      public void progress(String line) {
        Console.say(line);
      }

      @Override
      public boolean confirm(List<String> consequences) {
        return question.test(consequences);
      }
    };
  }

  /** Returns the terminal of this process, if it is both standard input and standard output. */
  @SuppressWarnings("SystemConsoleNull") // Java 25 has none without a terminal.
  public static Optional<Terminal> systemTerminal() {
    java.io.Console console = System.console();
    return console == null || !console.isTerminal()
        ? Optional.empty()
        : Optional.of(question -> console.readLine("%s", question));
  }
}
