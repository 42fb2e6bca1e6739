package io.countersign.admin.internal.signing.gpg;

import static io.countersign.admin.internal.Mistakes.mistake;

import io.countersign.admin.internal.session.SigningSession;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.OpenPgpKey;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A parsed {@code gpg --list-secret-keys}, which tools call to see whether they can sign.
 *
 * @param patterns names, key ids or user IDs; empty for all keys
 * @param colons true for the form that programs read, which GnuPG's file DETAILS defines
 */
public record GpgListing(List<String> patterns, boolean colons) {
  /** Returns empty if gpg's arguments ask for something else. */
  public static Optional<GpgListing> of(List<String> words) {
    GpgArguments given = new GpgArguments(words);
    return given.has("list-secret-keys")
        ? Optional.of(new GpgListing(given.operands(), given.has("with-colons")))
        : Optional.empty();
  }

  /** Returns the first pattern that can be the name of a ring's key. */
  public Optional<String> keyName() {
    return patterns.stream().filter(GpgKey::isName).findFirst();
  }

  /**
   * Lists the matching keys that this requester may use.
   *
   * @param fixed the key to use whichever user ID the tool names
   */
  public List<String> run(SigningSession session, Optional<String> fixed)
      throws IOException, InterruptedException {
    GpgKeyring keyring = new GpgKeyring(session, fixed);
    List<GpgKey> found = new ArrayList<>();
    for (String pattern : patterns) {
      found.addAll(keyring.matching(Optional.of(pattern)));
    }
    if (patterns.isEmpty()) {
      found.addAll(keyring.matching(Optional.empty()));
    } else if (found.isEmpty()) {
      throw mistake(
          "no key matches '%s': list them all with countersign-gpg -K"
              .formatted(Printable.of(String.join(" ", patterns))));
    }
    KeyCertificates certificates = new KeyCertificates(session.access());
    List<String> lines = new ArrayList<>();
    for (String primary : found.stream().map(GpgKey::primary).distinct().toList()) {
      List<GpgKey> held = found.stream().filter(key -> key.primary().equals(primary)).toList();
      ByteArrayOutputStream copies = new ByteArrayOutputStream();
      for (GpgKey key : held) {
        Optional<Octets> stored = certificates.get(key.name());
        copies.writeBytes(
            stored.isPresent()
                ? stored.get().toByteArray()
                : OpenPgpKey.of(certificates.identity(key.name())).packet().getEncoded());
      }
      lines.addAll(
          lines(OpenPgpCertificate.readAll(copies.toByteArray()).get(0), held, Instant.now()));
    }
    return lines;
  }

  /** Returns one certificate's lines. As in gpg, '#' marks a key whose secret is elsewhere. */
  List<String> lines(OpenPgpCertificate certificate, List<GpgKey> held, Instant now) {
    List<String> lines = new ArrayList<>();
    for (OpenPgpCertificate.Key key : certificate.keys()) {
      Optional<GpgKey> own =
          held.stream().filter(one -> one.fingerprint().equals(key.fingerprint())).findFirst();
      if (colons) {
        lines.add(
            colonLine(key, own, held.stream().anyMatch(one -> one.unusable().isEmpty()), now));
        lines.add("fpr:::::::::" + key.fingerprint() + ":");
      } else {
        lines.add(textLine(key, own));
        lines.add("      " + key.fingerprint());
      }
      if (key.isPrimary()) {
        GpgKey first = held.get(0);
        for (String user : first.userIds().isEmpty() ? List.of(first.name()) : first.userIds()) {
          lines.add(
              colons
                  ? "uid:u::::::::" + escaped(user) + ":"
                  : "uid           " + Printable.of(user));
        }
      }
    }
    return lines;
  }

  private static String colonLine(
      OpenPgpCertificate.Key key, Optional<GpgKey> own, boolean anySigns, Instant now) {
    String lapsed = key.revocation().isPresent() ? "r" : "e";
    return String.format(
        Locale.ROOT,
        "%s:%s:%d:%d:%016X:%d:%s:::::%s%s:::%s:",
        key.isPrimary() ? "sec" : "ssb",
        key.lapse(now).isPresent() ? lapsed : "u",
        key.packet().getBitStrength(),
        key.packet().getAlgorithm(),
        key.packet().getKeyID(),
        key.created().getEpochSecond(),
        key.expires().map(end -> Long.toString(end.getEpochSecond())).orElse(""),
        own.filter(one -> one.unusable().isEmpty()).isPresent() ? "s" : "",
        key.isPrimary() && anySigns ? "S" : "",
        own.isPresent() ? "+" : "#");
  }

  private static String textLine(OpenPgpCertificate.Key key, Optional<GpgKey> own) {
    return "%s%s  %s/%016X %s%s"
        .formatted(
            key.isPrimary() ? "sec" : "ssb",
            own.isPresent() ? " " : "#",
            key.material()
                .map(one ->
                    one instanceof RSAKey ? "rsa" + key.packet().getBitStrength() : "ed25519")
                .orElse("other"),
            key.packet().getKeyID(),
            LocalDate.ofInstant(key.created(), ZoneOffset.UTC),
            own.map(one -> " [%s] (key %s)".formatted(one.unusable().orElse("S"), one.name()))
                .orElse(""));
  }

  private static String escaped(String text) {
    return Pattern.compile("[:\\\\\\p{Cntrl}]")
        .matcher(text)
        .replaceAll(found -> "\\\\x%02x".formatted((int) found.group().charAt(0)));
  }
}
