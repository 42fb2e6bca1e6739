package io.countersign.agent.internal.delegation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class DelegationFolderTest {
  @Test
  void aDamagedCopyIsSkippedAndNamedOnce(@TempDir Path path) throws IOException {
    Path damaged = Files.writeString(path.resolve("one.copy"), "{\"v\":");
    DelegationFolder folder = new DelegationFolder(path);
    Logger logger = (Logger) LoggerFactory.getLogger(DelegationFolder.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(lines);
    try {
      assertThat(folder.copies()).isEmpty();
      assertThat(folder.copies()).isEmpty();
    } finally {
      logger.detachAppender(lines);
      logger.setLevel(null);
    }

    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .singleElement()
        .asString()
        .startsWith(damaged + " cannot be read");
  }
}
