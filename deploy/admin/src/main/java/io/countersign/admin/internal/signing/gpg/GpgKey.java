package io.countersign.admin.internal.signing.gpg;

import static io.countersign.admin.internal.Mistakes.mistake;

import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.OpenPgpKey;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A ring's key, with the fingerprints and user IDs by which gpg's {@code --local-user} can select
 * it.
 *
 * @param primary the fingerprint of its primary key, which may be its own
 * @param unusable why gpg would not sign with it
 */
record GpgKey(
    String name,
    String fingerprint,
    String primary,
    Instant created,
    List<String> userIds,
    Optional<String> unusable) {
  private static final Pattern KEY_ID =
      Pattern.compile("(?:0x)?(\\p{XDigit}{8}|\\p{XDigit}{16}|\\p{XDigit}{40})(!?)");

  static GpgKey of(SigningKey identity, Optional<Octets> stored, Instant now) {
    String own = OpenPgpKey.of(identity).fingerprint();
    if (stored.isEmpty()) {
      return new GpgKey(identity.name(), own, own, identity.created(), List.of(), Optional.empty());
    }
    OpenPgpCertificate certificate = OpenPgpCertificate.readAll(stored.get().toByteArray()).get(0);
    return new GpgKey(
        identity.name(),
        own,
        certificate.primary().fingerprint(),
        identity.created(),
        certificate.userIds().stream().map(OpenPgpCertificate.UserId::text).toList(),
        certificate
            .find(own)
            .flatMap(key ->
                key.lapse(now)
                    .or(() -> key.signs() ? Optional.empty() : Optional.of("is not for signing"))));
  }

  /** Returns true if the text can be the name of a ring's key. */
  static boolean isName(String wanted) {
    return Name.isValid(wanted) && !isKeyId(wanted);
  }

  static boolean isKeyId(String wanted) {
    return KEY_ID.matcher(wanted.replace(" ", "")).matches();
  }

  /**
   * Returns the key that a key id or user ID selects. Within one certificate, that is the newest
   * usable subkey.
   */
  static GpgKey choose(List<GpgKey> keys, String wanted) {
    List<GpgKey> named = keys.stream().filter(key -> key.isCalled(wanted)).toList();
    List<GpgKey> usable = named.stream().filter(key -> key.unusable.isEmpty()).toList();
    if (named.isEmpty() || usable.stream().map(GpgKey::primary).distinct().count() > 1) {
      throw mistake(
          "%s '%s': name one of %s"
              .formatted(
                  named.isEmpty() ? "no key matches" : "several keys match",
                  Printable.of(wanted),
                  keys.stream()
                      .map(key -> key.name + " (" + key.fingerprint + ")")
                      .collect(Collectors.joining(", "))));
    }
    return usable.stream()
        .max(
            Comparator.comparing((GpgKey key) -> !key.fingerprint.equals(key.primary))
                .thenComparing(GpgKey::created))
        .orElse(named.get(0));
  }

  boolean isCalled(String wanted) {
    Matcher id = KEY_ID.matcher(wanted.replace(" ", ""));
    if (id.matches()) {
      String digits = id.group(1).toUpperCase(Locale.ROOT);
      return fingerprint.endsWith(digits) || (id.group(2).isEmpty() && primary.endsWith(digits));
    }
    String part = wanted.toLowerCase(Locale.ROOT);
    return wanted.startsWith("=")
        ? userIds.contains(wanted.substring(1))
        : !part.isBlank()
            && userIds.stream().anyMatch(user -> user.toLowerCase(Locale.ROOT).contains(part));
  }
}
