package io.countersign.deploy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.spi.ContextAware;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.LifeCycle;
import ch.qos.logback.core.util.FileSize;
import java.util.Properties;

/**
 * The configuration of the diagnostic log, which is separate from the signed audit log. It is set
 * up in code, because parsing a Logback file adds an eighth of a second to every start. {@code
 * -Dlogback.configurationFile} replaces it. These system properties control it:
 *
 * <pre>
 * countersign.run        a directory: log to its node.log, and keep three rotated files
 * countersign.log        otherwise, the lowest level written to standard error (default WARN)
 * countersign.log.form   text or json
 * </pre>
 */
public final class Logging extends ContextAwareBase implements Configurator {
  private static final String IN_FILE =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z',UTC} %-5level %logger{24} - %msg%n%ex";
  private static final String ON_CONSOLE = "%-5level %msg%n";
  private static final int FILES_KEPT = 3;
  private static final String FILE_SIZE = "4MB";

  private final Properties settings;

  /** Reads its settings from the system properties. */
  public Logging() {
    this(System.getProperties());
  }

  Logging(Properties settings) {
    this.settings = settings;
  }

  @Override
  public ExecutionStatus configure(LoggerContext loggers) {
    if (settings.getProperty("logback.configurationFile") != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    Logger root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
    String folder = settings.getProperty("countersign.run");
    if (folder == null) {
      root.setLevel(Level.toLevel(settings.getProperty("countersign.log"), Level.WARN));
      root.addAppender(console());
    } else {
      root.setLevel(Level.INFO);
      loggers.getLogger("akka.cluster.ClusterGossip").setLevel(Level.WARN);
      loggers.getLogger("akka.remote.artery.compress").setLevel(Level.ERROR);
      root.addAppender(file(folder));
    }
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  private Appender<ILoggingEvent> console() {
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setTarget("System.err");
    console.setEncoder(encoder(ON_CONSOLE));
    return started(console);
  }

  private Appender<ILoggingEvent> file(String folder) {
    RollingFileAppender<ILoggingEvent> file = new RollingFileAppender<>();
    file.setName("file");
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
