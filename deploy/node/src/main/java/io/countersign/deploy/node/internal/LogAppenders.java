package io.countersign.deploy.node.internal;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.spi.ContextAware;
import ch.qos.logback.core.spi.LifeCycle;
import ch.qos.logback.core.util.FileSize;
import java.util.Properties;

/** The destinations and formats of the diagnostic log. */
public record LogAppenders(LoggerContext context, Properties settings) {
  private static final String IN_FILE =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z',UTC} %-5level %logger{24} - %msg%n%ex";
  private static final String ON_CONSOLE = "%-5level %msg%n";
  private static final int FILES_KEPT = 3;
  private static final String FILE_SIZE = "4MB";

  /** Sets the levels of a node's log file. */
  public void setFileLevels() {
    context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.INFO);
    context.getLogger("akka.cluster.ClusterGossip").setLevel(Level.WARN);
    context.getLogger("akka.remote.artery.compress").setLevel(Level.ERROR);
  }

  public Appender<ILoggingEvent> console() {
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setTarget("System.err");
    console.setEncoder(encoder(ON_CONSOLE));
    return started(console);
  }

  public Appender<ILoggingEvent> file(String folder) {
    RollingFileAppender<ILoggingEvent> file = new RollingFileAppender<>();
    file.setName(folder);
    file.setFile(folder + "/node.log");
    file.setEncoder(encoder(IN_FILE));
    FixedWindowRollingPolicy earlier = new FixedWindowRollingPolicy();
    earlier.setParent(file);
    earlier.setFileNamePattern(folder + "/node.%i.log");
    earlier.setMaxIndex(FILES_KEPT);
    file.setRollingPolicy(started(earlier));
    SizeBasedTriggeringPolicy<ILoggingEvent> full = new SizeBasedTriggeringPolicy<>();
    full.setMaxFileSize(FileSize.valueOf(FILE_SIZE));
    file.setTriggeringPolicy(started(full));
    return started(file);
  }

  private Encoder<ILoggingEvent> encoder(String pattern) {
    if ("json".equals(settings.getProperty("countersign.log.form"))) {
      JsonEncoder json = new JsonEncoder();
      json.setWithFormattedMessage(true);
      json.setWithArguments(false);
      json.setWithMessage(false);
      json.setWithContext(false);
      json.setWithSequenceNumber(false);
      return started(json);
    }
    PatternLayoutEncoder text = new PatternLayoutEncoder();
    text.setPattern(pattern);
    return started(text);
  }

  private <T extends ContextAware & LifeCycle> T started(T part) {
    part.setContext(context);
    part.start();
    return part;
  }
}
