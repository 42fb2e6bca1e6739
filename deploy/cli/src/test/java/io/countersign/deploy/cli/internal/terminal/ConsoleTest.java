package io.countersign.deploy.cli.internal.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.protocol.evidence.Json;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ConsoleTest {
  /** Terminal escape sequences and a bidirectional override, mixed with harmless letters. */
  private static final String HOSTILE = "a\u001b[2J\u009b2J\r\u202eb\u2028\u00e9\ud83d\ude00";

  @Test
  void letsNothingThroughThatCouldForgeATerminal() {
    assertThat(Console.shown(HOSTILE)).isEqualTo("a?[2J?2J??b?\u00e9\ud83d\ude00");
    assertThat(Console.shown("two\nlines\t!")).isEqualTo("two\nlines\t!");
  }

  @Test
  void escapesTheSameInJsonAndChangesNoValue() throws IOException {
    String json = Console.escaped(Json.pretty().writeValueAsString(HOSTILE));

    assertThat(json.codePoints()).noneMatch(Character::isISOControl).doesNotContain(0x202e, 0x2028);
    assertThat(new ObjectMapper().readValue(json, String.class)).isEqualTo(HOSTILE);
  }
}
