package io.countersign.client.internal.openpgp;

import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;

/** The shell script with which stock gpg binds a subkey of which it has only the public part. */
final class AdoptionScript {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private AdoptionScript() {}

  static String of(String primary, SigningKey subkey, Optional<Instant> expires) {
    return """
    #!/bin/sh
    # Has your OpenPGP key adopt the ring's key %s as a signing subkey, and prints the public key.
    # Read it, compare the subkey's fingerprint with another administrator, and run it where gpg has the secret key.
    set -eu
    primary=%s
    subkey=%s
    created=%s
    expires=%s
    public='%s'

    if [ -t 0 ]; then GPG_TTY=$(tty) && export GPG_TTY; fi
    fail() { echo "$1" >&2 && exit 1; }
    edit() { gpg --batch --no-tty --expert --command-fd 0 "$@" --edit-key $primary >&2; }
    is_bound() { gpg --with-colons --list-keys $primary | grep -q "^fpr:*$subkey:"; }

    [ "$(date +%%s)" -ge $created ] || fail "this machine's clock is behind: set it"
    gpg --list-secret-keys $primary >&2
    if ! is_bound; then
      # gpg adds only a key that its agent knows. This file has the public part.
      stub=$(gpgconf --list-dirs homedir)/private-keys-v1.d/$subkey.key
      trap 'rm -f "$stub"' EXIT
      echo "(shadowed-private-key ($public (shadowed t1-v1 (ring ring))))" >"$stub"
      # The time is part of the fingerprint. For the usage "sign", gpg would want the subkey's secret here.
      printf '%%s\\n' addkey keygrip $subkey =a 0 save | edit --faked-system-time $created! --ignore-time-conflict
      is_bound || fail "gpg has not added the subkey $subkey: see its messages above"
    fi
    printf '%%s\\n' "key $subkey" change-usage =s save | edit
    gpg --quick-set-expire $primary $expires $subkey
    gpg --list-keys --with-subkey-fingerprints $primary >&2
    gpg --armor --export $primary
    """
        .formatted(
            subkey.name(),
            primary,
            OpenPgpKey.of(subkey).fingerprint(),
            subkey.created().getEpochSecond(),
            expires.map(TIME::format).orElse("never"),
            expression(subkey));
  }

  /** Returns the public key as gpg-agent stores it. */
  private static String expression(SigningKey key) {
    return switch (key.type()) {
      case RSA -> {
        RSAPublicKey rsa = (RSAPublicKey) key.publicKey();
        yield "rsa (n #%s#) (e #%s#)"
            .formatted(
                Octets.of(rsa.getModulus().toByteArray()).hex(),
                Octets.of(rsa.getPublicExponent().toByteArray()).hex());
      }
      case ED25519 ->
          "ecc (curve Ed25519) (flags eddsa) (q #40%s#)"
              .formatted(Octets.of(Ed25519Keys.raw(key.publicKey())).hex());
    };
  }
}
