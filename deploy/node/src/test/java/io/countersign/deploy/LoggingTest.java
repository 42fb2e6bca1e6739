package io.countersign.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

class LoggingTest {
  private static List<String> said(Path folder, String form) throws IOException {
    return said(folder, form, log -> log.info("holds \"{}\"", "main"));
  }

  private static List<String> said(Path folder, String form, Consumer<Logger> say)
      throws IOException {
    Properties settings = new Properties();
    settings.putAll(Map.of("countersign.run", folder.toString(), "countersign.log.form", form));
    LoggerContext loggers = new LoggerContext();
    loggers.setMDCAdapter(new LogbackMDCAdapter());
    Logging logging = new Logging(settings);
    logging.setContext(loggers);
    logging.configure(loggers);
    loggers.getLogger("amber").debug("not said");
    say.accept(loggers.getLogger("amber"));
    loggers.stop();
    return Files.readAllLines(folder.resolve("node.log"));
  }

  @Test
  void aNodeSaysALineWithItsTime(@TempDir Path folder) throws IOException {
    assertThat(said(folder, "text"))
        .singleElement()
        .asString()
        .matches("[-0-9]+T[0-9:.]+Z INFO  amber - holds \"main\"");
  }

  @Test
  void noFormShowsASecretInAnAddress(@TempDir Path folder) throws IOException {
    Consumer<Logger> say =
        log ->
            log.warn(
                "\"https://ada:hunter2@a.test\" \\/",
                new IOException("jdbc:postgresql://db/x?password=hunter2"));
    List<String> json = said(folder.resolve("json"), "json", say);

    assertThat(said(folder.resolve("text"), "text", say) + " " + json)
        .contains("db/x?password=...")
        .doesNotContain("hunter2");
    assertThat(new ObjectMapper().readTree(json.get(0)).path("formattedMessage").asText())
        .isEqualTo("\"https://...@a.test\" \\/");
  }

  @Test
  void orAnObject(@TempDir Path folder) throws IOException {
    List<String> lines = said(folder, "json");

    assertThat(lines).hasSize(1);
    assertThat(new ObjectMapper().readTree(lines.get(0)).path("formattedMessage").asText())
        .isEqualTo("holds \"main\"");
  }
}
