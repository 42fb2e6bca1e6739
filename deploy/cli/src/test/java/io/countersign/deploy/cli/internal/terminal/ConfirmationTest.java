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
  private final List<String> questions = new ArrayList<>();

  private Confirmation answering(String answer, String... arguments) {
    Confirmation.Terminal terminal =
        question -> {
          questions.add(question);
          return answer;
        };
    return CommandLine.populateCommand(new Confirmation(Optional.of(terminal)), arguments);
  }

  @ParameterizedTest
  @ValueSource(strings = {"y", "yes", " YES "})
  void goesOnAfterYes(String answer) {
    answering(answer).require(List.of(), false);
    assertThat(questions).hasSize(1);
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = {"", "n", "yes?"})
  void stopsAfterAnyOtherAnswer(String answer) {
    assertThatThrownBy(() -> answering(answer).require(List.of(), false))
        .isInstanceOf(AdminException.class)
        .hasMessageContaining("nothing was changed");
  }

  @Test
  void neverAsksAScript() {
    answering("no", "--yes").require(List.of(), false);
    answering("no").require(List.of(), true);
    new Confirmation(Optional.empty()).require(List.of(), false);
    assertThat(questions).isEmpty();
  }
}
