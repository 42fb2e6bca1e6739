package io.countersign.deploy.cli.internal.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class ConfirmationTest {
  private final List<String> screen = new ArrayList<>();

  private Optional<Confirmation.Terminal> typing(String answer) {
    return Optional.of(
        new Confirmation.Terminal() {
          @Override
          public String ask(String question) {
            screen.add(question);
            return answer;
          }

          @Override
          public void repeat(List<String> lines) {
            screen.addAll(lines);
          }
        });
  }

  /** A person at a terminal who has piped the output. */
  private Confirmation piped(String answer, String... arguments) {
    return CommandLine.populateCommand(
        new Confirmation(() -> typing(answer), Optional::empty), arguments);
  }

  private static Confirmation withoutTerminal(String... arguments) {
    return CommandLine.populateCommand(
        new Confirmation(Optional::empty, Optional::empty), arguments);
  }

  private static void approve(Confirmation confirmation, boolean nonInteractive) {
    confirmation.requireApproval(
        "ada", List.of("the sheet"), List.of(), List.of("the recap"), nonInteractive);
  }

  @ParameterizedTest
  @ValueSource(strings = {"y", "yes", " YES "})
  void goesOnAfterYes(String answer) {
    piped(answer).require(List.of("the loss"), false);
    assertThat(screen).containsExactly("the loss", "Continue? [y/N] ");
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = {"", "n", "yes?"})
  void stopsAfterAnyOtherAnswer(String answer) {
    assertThatThrownBy(() -> piped(answer).require(List.of(), false))
        .isInstanceOf(AdminException.class)
        .hasMessageContaining("nothing was changed");
    assertThat(piped(answer).listener(false).confirm(List.of())).isFalse();
  }

  @Test
  void refusesIfNobodyCanBeAsked() {
    assertThatThrownBy(() -> withoutTerminal().require(List.of(), false))
        .hasMessageContainingAll("no terminal", "--yes");
    assertThatThrownBy(() -> piped("yes").listener(true).confirm(List.of()))
        .hasMessageContainingAll("--non-interactive", "--yes");
    assertThatThrownBy(() -> approve(withoutTerminal(), false)).hasMessageContaining("--yes");
    assertThatThrownBy(() -> approve(piped("yes"), true)).hasMessageContaining("--yes");
    assertThat(screen).isEmpty();
  }

  @Test
  void theOptionAnswersEveryQuestion() {
    piped("no", "--yes").require(List.of(), false);
    approve(piped("no", "--yes"), false);
    approve(withoutTerminal("-y"), true);
    assertThat(screen).isEmpty();
  }

  @Test
  void anApproverSeesTheSheetAndTypesTheWholeWord() {
    approve(piped("yes"), false);
    assertThat(String.join("", screen)).containsSubsequence("the sheet", "the recap", "Type yes");
    assertThatThrownBy(() -> approve(piped("y"), false)).hasMessageContaining("nothing is signed");
  }

  @Test
  void aProposalAsksOnlyAPersonWhoReadsTheOutput() {
    assertThat(withoutTerminal().advisory(false).confirm(List.of())).isTrue();
    assertThat(piped("no").advisory(false).confirm(List.of())).isTrue();
    Confirmation read = new Confirmation(() -> typing("no"), () -> typing("no"));
    assertThat(read.advisory(false).confirm(List.of())).isFalse();
  }

  @Test
  void aProposalThatNobodyElseDecidesNeedsAYes() {
    Confirmation confirmation = withoutTerminal();
    confirmation.insist();
    assertThatThrownBy(() -> confirmation.advisory(false).confirm(List.of()))
        .hasMessageContaining("--yes");
  }
}
