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
import ch.qos.logback.core.encoder.EncoderBase;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.spi.ContextAware;
import ch.qos.logback.core.spi.LifeCycle;
import ch.qos.logback.core.util.FileSize;
import io.countersign.protocol.internal.text.AddressSecrets;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import java.util.function.UnaryOperator;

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
      // Logback escapes every slash, which JSON does not need.
      return started(new WithoutSecrets(started(json), line -> line.replace("\\/", "/")));
    }
    PatternLayoutEncoder text = new PatternLayoutEncoder();
    text.setPattern(pattern);
    return started(new WithoutSecrets(started(text), UnaryOperator.identity()));
  }

  /** Hides the {@link AddressSecrets} in each entry, since libraries quote addresses too. */
  private static final class WithoutSecrets extends EncoderBase<ILoggingEvent> {
    private final Encoder<ILoggingEvent> encoder;
    private final UnaryOperator<String> unescape;

    WithoutSecrets(Encoder<ILoggingEvent> encoder, UnaryOperator<String> unescape) {
      this.encoder = encoder;
      this.unescape = unescape;
    }

    @Override
    public byte[] headerBytes() {
      return encoder.headerBytes();
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
      String bytewise = new String(encoder.encode(event), StandardCharsets.ISO_8859_1);
      return AddressSecrets.hide(unescape.apply(bytewise)).getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public byte[] footerBytes() {
      return encoder.footerBytes();
    }
  }

  private <T extends ContextAware & LifeCycle> T started(T part) {
    part.setContext(context);
    part.start();
    return part;
  }
}
