package io.countersign.deploy.node.internal;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * The root appender of a shared process, which writes each event to the log of its thread's node.
 */
final class LogRouter extends UnsynchronizedAppenderBase<ILoggingEvent> {
  private static final String NAME = "nodes";

  /** The process's own appenders and level, for threads of no node. */
  private final List<Appender<ILoggingEvent>> own = new ArrayList<>();

  private final Level ownLevel;

  private LogRouter(Logger root) {
    ownLevel = root.getLevel();
    root.iteratorForAppenders().forEachRemaining(own::add);
  }

  /** Opens {@code node.log} in a directory. The first call installs the router. */
  static synchronized Appender<ILoggingEvent> open(Path run) {
    LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
    LogAppenders appenders = new LogAppenders(loggers, System.getProperties());
    Logger root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
    if (root.getAppender(NAME) == null) {
      LogRouter router = new LogRouter(root);
      router.setName(NAME);
      router.setContext(loggers);
      router.start();
      router.own.forEach(root::detachAppender);
      root.addAppender(router);
      appenders.setFileLevels();
    }
    return appenders.file(run.toString());
  }

  @Override
  protected void append(ILoggingEvent event) {
    SharedNode.current()
        .ifPresentOrElse(node -> node.log().doAppend(event), () -> appendOwn(event));
  }

  private void appendOwn(ILoggingEvent event) {
    if (event.getLevel().isGreaterOrEqual(ownLevel)) {
      own.forEach(appender -> appender.doAppend(event));
    }
  }
}
