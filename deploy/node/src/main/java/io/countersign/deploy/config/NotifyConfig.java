package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.GuardReader;
import io.countersign.deploy.config.internal.Hocon;
import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.OAuthClient;
import io.countersign.deploy.config.internal.Origin;
import io.countersign.deploy.config.internal.ProblemList;
import jakarta.mail.internet.AddressException;
import jakarta.mail.internet.InternetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The contents of a coordinator's {@code notify.conf}: how people are told that a request waits for
 * them. See {@code docs/operate/notifications.md}.
 *
 * @param chats incoming webhooks, under {@code slack}, {@code mattermost} or {@code teams}
 * @param consoles the origins of web consoles, by the name of a person or of the node that serves
 *     them
 * @param reminders whether people who are still needed are reminded
 */
public record NotifyConfig(
    Optional<URI> webhook,
    Optional<Mail> mail,
    Map<String, URI> chats,
    Map<String, URI> consoles,
    boolean reminders) {
  /** The file's name, in the directory of {@code node.conf}. */
  public static final String FILE = "notify.conf";

  private static final List<String> CHATS = List.of("slack", "mattermost", "teams");

  /** The address of {@code countersign serve console} on a person's own machine. */
  private static final Pattern LOCAL_CONSOLE = Pattern.compile("(http://localhost:[0-9]{1,5})/?");

  public NotifyConfig {
    chats = Map.copyOf(chats);
    consoles = Map.copyOf(consoles);
  }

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

  /**
   * An account at the SMTP server.
   *
   * @param passwordFile holds the account's password, or the secret of the OAuth client
   */
  public record Login(String user, Path passwordFile, Optional<OAuthClient> oauth) {
    /** Creates an account with a password. */
    public Login(String user, Path passwordFile) {
      this(user, passwordFile, Optional.empty());
    }
  }

  /**
   * Reads the file.
   *
   * @throws ConfigException listing all its problems
   */
  public static NotifyConfig read(Path file) {
    ProblemList problems = new ProblemList();
    String heading = file + " cannot be used";
    HoconFields fields =
        new HoconFields(
            Hocon.parse(file, problems::add),
            "",
            Objects.requireNonNull(file.toAbsolutePath().getParent()),
            problems);
    ConfigException.throwIfAny(heading, problems);
    if (!fields.has("webhook") && !fields.has("mail") && CHATS.stream().noneMatch(fields::has)) {
      problems.add(
          "it has none of mail, slack, mattermost, teams and webhook: add one, or delete the file");
    }
    NotifyConfig config =
        new NotifyConfig(
            fields.has("webhook")
                ? GuardReader.webhookUrl("webhook", fields.text("webhook"), problems)
                : Optional.empty(),
            fields.has("mail")
                ? Optional.of(mail(fields.object("mail"), problems))
                : Optional.empty(),
            chats(fields, problems),
            fields.has("consoles") ? consoles(fields.object("consoles"), problems) : Map.of(),
            fields.flag("reminders", true));
    fields.close();
    ConfigException.throwIfAny(heading, problems);
    return config;
  }

  private static Map<String, URI> chats(HoconFields fields, ProblemList problems) {
    Map<String, URI> chats = new TreeMap<>();
    for (String chat : CHATS) {
      if (fields.has(chat)) {
        GuardReader.webhookUrl(chat, fields.text(chat), problems)
            .ifPresent(url -> chats.put(chat, url));
      }
    }
    return chats;
  }

  private static Map<String, URI> consoles(HoconFields fields, ProblemList problems) {
    Map<String, URI> consoles = new TreeMap<>();
    for (String name : fields.names()) {
      String text = fields.text(name);
      Matcher local = LOCAL_CONSOLE.matcher(text);
      try {
        consoles.put(name, local.matches() ? URI.create(local.group(1)) : Origin.https(text));
      } catch (IllegalArgumentException e) {
        problems.add("consoles." + name + ": " + e.getMessage());
      }
    }
    fields.close();
    return consoles;
  }

  private static Mail mail(HoconFields fields, ProblemList problems) {
    Endpoint server = fields.endpoint("server");
    String security = fields.oneOf("security", "starttls", List.of("starttls", "tls", "none"));
    Optional<Login> login = Optional.empty();
    if (fields.has("user") || fields.has("password-file") || fields.has("oauth")) {
      login = Optional.of(login(fields, problems));
      if (security.equals("none")) {
        problems.add(
            "mail.user needs security = starttls or tls, or the password travels in clear");
      }
    }
    String from = address("mail.from", fields.text("from"), problems);
    Map<String, String> to = new TreeMap<>();
    HoconFields people = fields.object("to");
    people
        .names()
        .forEach(name -> to.put(name, address("mail.to." + name, people.text(name), problems)));
    people.close();
    fields.close();
    return new Mail(server, security, login, from, to);
  }

  private static Login login(HoconFields mail, ProblemList problems) {
    if (!mail.has("oauth")) {
      return new Login(mail.text("user"), mail.path("password-file"));
    }
    if (!mail.text("password-file", "").isEmpty()) {
      problems.add("mail takes password-file or oauth: remove one");
    }
    HoconFields oauth = mail.object("oauth");
    String url = oauth.text("token-url");
    if (!url.matches("https:.*|http://(localhost|127\\.0\\.0\\.1)(:[0-9]+)?/.*")) {
      problems.add("mail.oauth.token-url must be https, or the secret travels in clear");
    }
    String id = oauth.text("client-id");
    String scope = oauth.text("scope", OAuthClient.DEFAULT_SCOPE);
    Login login =
        new Login(
            mail.text("user"),
            oauth.path("client-secret-file"),
            GuardReader.webhookUrl("mail.oauth.token-url", url, problems)
                .map(tokenUrl -> new OAuthClient(tokenUrl, id, scope)));
    oauth.close();
    return login;
  }

  private static String address(String setting, String text, ProblemList problems) {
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
