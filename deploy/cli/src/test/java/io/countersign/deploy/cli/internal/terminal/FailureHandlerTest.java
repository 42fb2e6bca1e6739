package io.countersign.deploy.cli.internal.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.InvalidPathException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureHandlerTest {
  @ParameterizedTest
  @CsvSource({
    "dist\\*.msi, matches no file",
    "v?.zip, matches no file",
    "my files\", end a quoted directory with /",
    "a|b, check its characters"
  })
  void aNameThatWindowsRejectsIsExplained(String name, String words) {
    assertThat(FailureHandler.sentence(new InvalidPathException(name, "Illegal char", 1)))
        .startsWith(name)
        .contains(words);
  }
}
