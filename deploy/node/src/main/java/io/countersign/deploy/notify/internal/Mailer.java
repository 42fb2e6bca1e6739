package io.countersign.deploy.notify.internal;

import io.countersign.deploy.config.NotifyConfig;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.wire.Refusal;
import jakarta.mail.Message;
import jakarta.mail.MessagingException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Properties;

/** Sends one plain-text mail through an SMTP server. */
final class Mailer {
  private static final String TIMEOUT_MILLIS = "10000";
  private static final int LONGEST_REASON = 300;

  private Mailer() {}

  /**
   * @throws IOException if the server cannot be reached, is not trusted, or refuses the mail
   */
  static void send(NotifyConfig.Mail config, String to, String subject, String text)
      throws IOException {
    try {
      MimeMessage message = new MimeMessage(Session.getInstance(properties(config)));
      message.setFrom(new InternetAddress(config.from()));
      message.setRecipient(Message.RecipientType.TO, new InternetAddress(to));
      message.setSubject(subject, "UTF-8");
      message.setHeader("Auto-Submitted", "auto-generated");
      message.setText(text, "UTF-8");
      if (config.login().isPresent()) {
        NotifyConfig.Login login = config.login().get();
        byte[] password = SecretFile.firstLine(login.passwordFile());
        Transport.send(message, login.user(), new String(password, StandardCharsets.UTF_8));
      } else {
        Transport.send(message);
      }
    } catch (MessagingException e) {
      Exception cause = e.getNextException();
      String reason = e.getMessage() + (cause == null ? "" : ": " + cause.getMessage());
      throw new IOException(Refusal.shown(reason.strip(), LONGEST_REASON), e);
    }
  }

  private static Properties properties(NotifyConfig.Mail config) {
    Properties settings = new Properties();
    String startTls = String.valueOf(config.security().equals("starttls"));
    settings.setProperty("mail.from", config.from());
    settings.setProperty("mail.smtp.host", config.server().host());
    settings.setProperty("mail.smtp.port", String.valueOf(config.server().port()));
    settings.setProperty("mail.smtp.starttls.enable", startTls);
    settings.setProperty("mail.smtp.starttls.required", startTls);
    settings.setProperty("mail.smtp.ssl.enable", String.valueOf(config.security().equals("tls")));
    settings.setProperty("mail.smtp.ssl.checkserveridentity", "true");
    // The library's default for all three is to wait for ever.
    settings.setProperty("mail.smtp.connectiontimeout", TIMEOUT_MILLIS);
    settings.setProperty("mail.smtp.timeout", TIMEOUT_MILLIS);
    settings.setProperty("mail.smtp.writetimeout", TIMEOUT_MILLIS);
    return settings;
  }
}
