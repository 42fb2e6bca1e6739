package io.countersign.agent.internal.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.agent.internal.factor.Challenges;
import io.countersign.agent.internal.factor.Passkeys;
import io.countersign.agent.internal.factor.RandomTokens;
import io.countersign.agent.internal.factor.Sessions;
import io.countersign.agent.internal.factor.Totp;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.engine.KeyWrap;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Sets up and checks the second factors of accounts, with keys derived from the node's agreement
 * key.
 */
final class SecondFactors {
  private static final int MAX_PASSKEYS = 4;
  private static final Duration SETUP_TIME = Duration.ofMinutes(15);

  /** The usual lengths of a credential id, in bytes. */
  private static final List<Integer> ID_LENGTHS = List.of(16, 20, 32, 64);

  private record Setup(Octets totp, String challenge) {}

  private final KeyStoreService.Parts parts;
  private final Optional<Passkeys> passkeys;
  private final Sessions<Setup> setups = new Sessions<>();
  private final Challenges challenges = new Challenges();

  SecondFactors(KeyStoreService.Parts parts) {
    this.parts = parts;
    this.passkeys = Passkeys.at(parts.origin());
  }

  String rpId() {
    return passkeys.map(Passkeys::rpId).orElse("");
  }

  /** Offers both kinds of factor to the holder of an invitation or a session. */
  Calls.Offer offer(String token, String name) {
    byte[] secret = RandomTokens.bytes(Totp.SECRET_BYTES);
    Setup setup;
    try (DerivedKey key = key("totp")) {
      setup = new Setup(KeyWrap.seal(key, utf8(name), secret), RandomTokens.fresh());
    }
    setups.put(token, name, setup, SETUP_TIME, SETUP_TIME, parts.clock().instant());
    String uri = Totp.uri(secret, "Countersign " + parts.ring().name(), name);
    // An authenticator overwrites the passkey of the same user id, even if the set-up then fails.
    return new Calls.Offer(
        Totp.base32(secret), uri, setup.challenge(), rpId(), RandomTokens.fresh());
  }

  /** Adds the factor that answers the latest offer. */
  Account.Factors add(String token, String name, Account.Factors before, Calls.Factor given) {
    Setup setup =
        setups
            .use(token, parts.clock().instant())
            .orElseThrow(
                () -> refusal("The set-up of the second factor has expired. Start it again."));
    if (!given.isTotp() && before.passkeys().size() >= MAX_PASSKEYS) {
      throw refusal(
          "An account has at most %d passkeys. Replace them instead.".formatted(MAX_PASSKEYS));
    }
    Account.Factors after =
        given.isTotp()
            ? verifyCode(name, before.with(setup.totp(), 0), given.response())
                .orElseThrow(() ->
                    refusal(
                        "The code is wrong. Check the key in the app and the time on your phone, then enter the next code."))
            : passkeys
                .flatMap(site -> site.register(given.response(), setup.challenge()))
                .map(before::with)
                .orElseThrow(() ->
                    refusal(
                        "The passkey was not accepted. Open the console at its configured address, or use an authenticator app."));
    setups.end(token);
    return after;
  }

  /**
   * Returns a challenge, and passkey ids that are filled up with ids which depend on the name
   * alone.
   */
  Calls.Challenge challenge(String name, Account.Factors factors) {
    List<String> invented = new ArrayList<>();
    try (DerivedKey key = key("passkey-ids")) {
      for (int i = 0; i < MAX_PASSKEYS; i++) {
        int length =
            ID_LENGTHS.get(
                Byte.toUnsignedInt(hash(key, name, i + " length")[0]) % ID_LENGTHS.size());
        ByteBuffer bytes =
            ByteBuffer.allocate(2 * DerivedKey.OCTETS)
                .put(hash(key, name, i + " first"))
                .put(hash(key, name, i + " second"));
        invented.add(RandomTokens.encode(Arrays.copyOf(bytes.array(), length)));
      }
    }
    List<String> ids =
        Stream.concat(factors.passkeyIds().stream(), invented.stream())
            .limit(MAX_PASSKEYS)
            .sorted()
            .toList();
    return new Calls.Challenge(challenges.issue(name, parts.clock().instant()), rpId(), ids);
  }

  /**
   * Returns the factors with the used one advanced, which the caller stores; empty if it is wrong.
   */
  Optional<Account.Factors> verify(Calls.Attempt attempt, Account.Factors factors) {
    String response = attempt.factor().response();
    if (attempt.factor().isTotp()) {
      return verifyCode(attempt.name(), factors, response);
    }
    return passkeys
        .flatMap(site -> site.verify(response, attempt.challenge(), factors.passkeys()))
        .filter(
            used -> challenges.redeem(attempt.challenge(), attempt.name(), parts.clock().instant()))
        .map(factors::with);
  }

  /** Does the same work whether or not there is a secret. */
  private Optional<Account.Factors> verifyCode(String name, Account.Factors factors, String code) {
    Optional<byte[]> stored;
    try (DerivedKey key = key("totp")) {
      stored = KeyWrap.open(key, utf8(name), factors.totp());
    }
    byte[] secret = stored.orElseGet(() -> RandomTokens.bytes(Totp.SECRET_BYTES));
    OptionalLong step = Totp.verify(secret, code, parts.clock().instant(), factors.step());
    Arrays.fill(secret, (byte) 0);
    return step.isPresent() && stored.isPresent()
        ? Optional.of(factors.with(factors.totp(), step.getAsLong()))
        : Optional.empty();
  }

  /** Returns a keyed hash of a name and an address. */
  byte[] subject(String name, String source) {
    try (DerivedKey key = key("throttle")) {
      return hash(key, name, source);
    }
  }

  private static byte[] hash(DerivedKey key, String name, String more) {
    return key.hmac(new Enc().octets(utf8(name)).octets(utf8(more)).toOctets().toByteArray());
  }

  private DerivedKey key(String purpose) {
    byte[] own = parts.agreement().spki();
    return parts
        .agreement()
        .secretWith(own, own, ("countersign/console/" + purpose).getBytes(UTF_8));
  }

  private static Octets utf8(String text) {
    return Octets.of(text.getBytes(UTF_8));
  }

  private static Refusal refusal(String detail) {
    return new Refusal(Refusal.Code.FACTOR, detail);
  }
}
