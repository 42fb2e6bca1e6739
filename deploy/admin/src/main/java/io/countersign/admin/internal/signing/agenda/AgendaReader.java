package io.countersign.admin.internal.signing.agenda;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import io.countersign.admin.AdminException;
import io.countersign.admin.internal.signing.SettingsReader;
import io.countersign.client.internal.openpgp.CertificateEdits.Cause;
import io.countersign.client.internal.openpgp.Expiry;
import io.countersign.client.internal.openpgp.OutsideSubkey;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.request.Batch;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads an {@link Agenda} from HOCON. It refuses a setting that would have no effect, and two items
 * about one key or user ID, since only one of them could prevail.
 */
final class AgendaReader extends SettingsReader {
  private static final List<String> SETTINGS =
      List.of("published", "date", "extend", "bind", "add-user-id", "revoke", "certify", "crl");
  private static final String EXTEND = "{ expires = 2y }";
  private static final String BIND =
      "{ subkey = FINGERPRINT, from = \"offer.asc\", expires = 400d }";
  private static final String REVOKE =
      "{ user-id = \"TEXT\" } or { subkey = FINGERPRINT, reason = retired }";
  private static final String CERTIFY =
      "{ keys = [FINGERPRINT], from = \"keys.asc\", expires = 2y }";
  private static final String CRL = "{ key = root, days = 400 }";

  private final List<Agenda.Item> items = new ArrayList<>();

  /** The line of the item about each key or user ID. */
  private final Map<String, Integer> subjects = new HashMap<>();

  AgendaReader(Path file) {
    super(file);
  }

  Agenda read() {
    ConfigObject root = parse();
    requireKnown(root, SETTINGS, "an agenda");
    for (ConfigValue value : values(root, "add-user-id")) {
      String text = text(value, "add-user-id");
      add("this user ID", text, new Agenda.AddUserId(line(value), text));
    }
    values(root, "revoke").forEach(this::revoke);
    values(root, "extend").forEach(this::extend);
    values(root, "bind").forEach(this::bind);
    values(root, "certify").forEach(this::certify);
    Optional<Agenda.Crl> crl = Optional.ofNullable(root.get("crl")).map(this::crl);
    Optional<Path> published = beside(root, "published");
    if (items.isEmpty() && crl.isEmpty()) {
      throw unusable("it has nothing to sign: add an item, such as extend = [ " + EXTEND + " ]");
    }
    if (!items.isEmpty() && published.isEmpty()) {
      throw unusable("it does not name the OpenPGP key: add published = \"FILE\"");
    }
    return new Agenda(
        file, published.filter(_ -> !items.isEmpty()), date(root), List.copyOf(items), crl);
  }

  private void revoke(ConfigValue value) {
    ConfigObject item = item(value, "revoke", REVOKE, "user-id", "subkey", "reason");
    Optional<String> userId = setting(item, "user-id");
    if (userId.isPresent() && item.size() == 1) {
      add("this user ID", userId.get(), new Agenda.RevokeUserId(line(item), userId.get()));
    } else if (userId.isEmpty() && item.containsKey("subkey")) {
      String subkey = subkey(item).orElseThrow();
      add("this key", subkey, new Agenda.RevokeSubkey(line(item), subkey, cause(item)));
    } else {
      throw mistake(line(item), "write each item of 'revoke' as " + REVOKE);
    }
  }

  private Cause cause(ConfigObject item) {
    return switch (word(item, "reason").orElse("compromised")) {
      case "superseded" -> Cause.SUPERSEDED;
      case "retired" -> Cause.RETIRED;
      case "compromised" -> Cause.COMPROMISED;
      default ->
          throw mistake(line(item, "reason"), "'reason' is superseded, retired or compromised");
    };
  }

  private void extend(ConfigValue value) {
    ConfigObject item = item(value, "extend", EXTEND, "subkey", "expires");
    Optional<String> subkey = subkey(item);
    add("this key", subkey.orElse(""), new Agenda.Extend(line(item), subkey, expiry(item)));
  }

  private void bind(ConfigValue value) {
    ConfigObject item = item(value, "bind", BIND, "subkey", "from", "expires");
    String subkey = subkey(item).orElseThrow(() -> lacks(item, "subkey", BIND));
    add(
        "this key",
        subkey,
        new Agenda.Bind(line(item), subkey, beside(item, "from"), expiry(item)));
  }

  private void certify(ConfigValue value) {
    ConfigObject item = item(value, "certify", CERTIFY, "keys", "from", "user-ids", "expires");
    List<ConfigValue> keys = values(item, "keys");
    if (keys.isEmpty()) {
      throw lacks(item, "keys", CERTIFY);
    }
    Path from = beside(item, "from").orElseThrow(() -> lacks(item, "from", CERTIFY));
    List<String> userIds =
        values(item, "user-ids").stream().map(one -> text(one, "user-ids")).toList();
    if (item.containsKey("user-ids") && (userIds.isEmpty() || keys.size() > 1)) {
      throw mistake(
          line(item, "user-ids"),
          "'user-ids' names some of one key's: give that key an item of its own, or leave the setting out for all");
    }
    Expiry expiry = expiry(item);
    for (ConfigValue one : keys) {
      String key = fingerprint(one, "keys");
      add("this key", key, new Agenda.Certify(line(one), key, from, userIds, expiry));
    }
  }

  private Agenda.Crl crl(ConfigValue value) {
    ConfigObject item = item(value, "crl", CRL, "key", "days");
    String key = setting(item, "key").orElseThrow(() -> lacks(item, "key", CRL));
    if (!Name.isValid(key)) {
      throw mistake(line(item, "key"), "'key' is the name of a key in the ring, such as root");
    }
    String days = setting(item, "days").orElseThrow(() -> lacks(item, "days", CRL));
    if (!days.matches("[1-9][0-9]{0,3}")) {
      throw mistake(line(item, "days"), "'days' is a number from 1 to 9999, such as 400");
    }
    return new Agenda.Crl(line(item), key, Duration.ofDays(Integer.parseInt(days)));
  }

  private void add(String kind, String subject, Agenda.Item item) {
    Integer other = subjects.put(kind + " " + subject, item.line());
    if (other != null) {
      throw mistake(
          item.line(), "line %d is about %s too: keep one of the two".formatted(other, kind));
    }
    if (items.size() == Batch.MAX_ENTRIES) {
      throw mistake(
          item.line(),
          "an agenda makes at most %d signatures: move some keys to a second agenda"
              .formatted(Batch.MAX_ENTRIES));
    }
    items.add(item);
  }

  private ConfigObject item(ConfigValue value, String name, String example, String... known) {
    if (!(value instanceof ConfigObject item)) {
      throw mistake(line(value), "write an item of '%s' as %s".formatted(name, example));
    }
    requireKnown(item, List.of(known), "an item of '" + name + "'");
    return item;
  }

  private AdminException lacks(ConfigObject item, String name, String example) {
    return mistake(line(item), "the item needs '%s', as in %s".formatted(name, example));
  }

  private Optional<String> subkey(ConfigObject item) {
    return Optional.ofNullable(item.get("subkey")).map(value -> fingerprint(value, "subkey"));
  }

  private String fingerprint(ConfigValue value, String name) {
    return OutsideSubkey.fingerprintIn(text(value, name))
        .orElseThrow(() ->
            mistake(
                line(value),
                "'%s' takes a whole fingerprint of 40 digits, as 'gpg --show-keys --with-subkey-fingerprints' prints it"
                    .formatted(name)));
  }

  /** Reads an expiry. It has no default, because a forgotten one would mean "never". */
  private Expiry expiry(ConfigObject item) {
    return new Expiry(
        word(item, "expires")
            .orElseThrow(() ->
                mistake(
                    line(item),
                    "the item needs 'expires': a date such as 2035-01-31, a time from the meeting such as 400d or 2y, or never")));
  }

  private Optional<LocalDate> date(ConfigObject root) {
    try {
      return setting(root, "date").map(LocalDate::parse);
    } catch (DateTimeParseException e) {
      throw mistake(line(root, "date"), "'date' is the day of the meeting, such as 2031-04-07");
    }
  }

  private Optional<Path> beside(ConfigObject object, String name) {
    return path(object, name).map(file::resolveSibling);
  }
}
