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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoggingTest {
  private static List<String> said(Path folder, String form) throws IOException {
    Properties settings = new Properties();
    settings.putAll(Map.of("countersign.run", folder.toString(), "countersign.log.form", form));
    LoggerContext loggers = new LoggerContext();
    loggers.setMDCAdapter(new LogbackMDCAdapter());
    Logging logging = new Logging(settings);
    logging.setContext(loggers);
    logging.configure(loggers);
    loggers.getLogger("amber").debug("not said");
    loggers.getLogger("amber").info("holds \"{}\"", "main");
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
  void orAnObject(@TempDir Path folder) throws IOException {
    List<String> lines = said(folder, "json");

    assertThat(lines).hasSize(1);
    assertThat(new ObjectMapper().readTree(lines.get(0)).path("formattedMessage").asText())
        .isEqualTo("holds \"main\"");
  }
}
