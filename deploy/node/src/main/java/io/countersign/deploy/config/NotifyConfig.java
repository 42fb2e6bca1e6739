package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.Hocon;
import jakarta.mail.internet.AddressException;
import jakarta.mail.internet.InternetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The contents of a coordinator's {@code notify.conf}: how people are told that a request waits for
 * them. See {@code docs/operate/operating.md#notifications}.
 */
public record NotifyConfig(Optional<URI> webhook, Optional<Mail> mail) {
  /** The file's name, in the directory of {@code node.conf}. */
  public static final String FILE = "notify.conf";

  /**
   * An SMTP server and the approvers' addresses.
   *
   * @param security {@code starttls}, {@code tls} or {@code none}
   * @param to the address of each approver who gets mail, by name
   */
  public record Mail(
      Endpoint server,
      String security,
      Optional<Login> login,
      String from,
      Map<String, String> to) {
    public Mail {
      to = Map.copyOf(to);
    }
  }

  /** An account at the SMTP server. */
  public record Login(String user, Path passwordFile) {}

  /**
   * Reads the file.
   *
   * @throws ConfigException listing all its problems
   */
  public static NotifyConfig read(Path file) {
    Problems problems = new Problems();
    String heading = file + " cannot be used";
    Fields fields =
        new Fields(
            Hocon.parse(file, problems::add),
            "",
            Objects.requireNonNull(file.toAbsolutePath().getParent()),
            problems);
    problems.throwIfAny(heading);
    if (!fields.has("webhook") && !fields.has("mail")) {
      problems.add("it has neither webhook nor mail: add one, or delete the file");
    }
    NotifyConfig config =
        new NotifyConfig(
            fields.has("webhook")
                ? GuardReader.webhookUrl("webhook", fields.text("webhook"), problems)
                : Optional.empty(),
            fields.has("mail")
                ? Optional.of(mail(fields.object("mail"), problems))
                : Optional.empty());
    fields.close();
    problems.throwIfAny(heading);
    return config;
  }

  private static Mail mail(Fields fields, Problems problems) {
    Endpoint server = fields.endpoint("server");
    String security = fields.oneOf("security", "starttls", List.of("starttls", "tls", "none"));
    Optional<Login> login = Optional.empty();
    if (fields.has("user") || fields.has("password-file")) {
      login = Optional.of(new Login(fields.text("user"), fields.path("password-file")));
      if (security.equals("none")) {
        problems.add(
            "mail.user needs security = starttls or tls, or the password travels in clear");
      }
    }
    String from = address("mail.from", fields.text("from"), problems);
    Map<String, String> to = new TreeMap<>();
    Fields people = fields.object("to");
    people
        .names()
        .forEach(name -> to.put(name, address("mail.to." + name, people.text(name), problems)));
    people.close();
    fields.close();
    return new Mail(server, security, login, from, to);
  }

  private static String address(String setting, String text, Problems problems) {
    if (!isAddress(text)) {
      problems.add(setting + " must be one mail address in quotes, such as \"ada@example.org\"");
    }
    return text;
  }

  private static boolean isAddress(String text) {
    try {
      return text.chars().noneMatch(Character::isISOControl)
          && !new InternetAddress(text, true).isGroup();
    } catch (AddressException e) {
      return false;
    }
  }
}
