package io.countersign.agent.internal.console;

import io.countersign.agent.internal.factor.Passkeys;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.stream.Stream;

/**
 * The file of a person in the key store.
 *
 * @param device the device of the invitation; empty for a viewer
 * @param revision the number of this name's audit log entry that describes the file
 * @param consented false while the bundle is still wrapped under the consent phrase as well
 * @param next at most one key pair, which waits for a record
 */
@ReadsUpTo(Account.VERSION)
record Account(
    int v,
    String name,
    String device,
    long revision,
    boolean consented,
    Key key,
    List<Key> next,
    Factors factors) {
  static final int VERSION = 1;
  static final int MAX_BUNDLE_CHARS = 16 * 1024;

  /**
   * A key pair.
   *
   * @param userKey the enrolment's signature key
   * @param bundle the private keys, wrapped by the page
   */
  record Key(String enrolment, String userKey, String bundle) {
    RSAPublicKey publicKey() {
      return RecordKeys.card("the console", userKey);
    }

    String serial() {
      return Ring.serial(publicKey());
    }

    Key with(String otherBundle) {
      return new Key(enrolment, userKey, otherBundle);
    }
  }

  /**
   * The second factors.
   *
   * @param totp the TOTP secret, encrypted under a key of the node; empty if there is none
   * @param step the time step of the last accepted code
   * @param sources keyed hashes of the addresses from which the person last signed in
   */
  record Factors(Octets totp, long step, List<Passkeys.Credential> passkeys, List<String> sources) {
    static final Factors NONE = new Factors(Octets.EMPTY, 0, List.of(), List.of());
    private static final int KEPT_SOURCES = 4;

    boolean hasTotp() {
      return totp.length() > 0;
    }

    Factors with(Octets secret, long used) {
      return new Factors(secret, used, passkeys, sources);
    }

    /** Adds a passkey, or replaces the one with its id. */
    Factors with(Passkeys.Credential passkey) {
      Stream<Passkeys.Credential> others =
          passkeys.stream().filter(one -> !one.id().equals(passkey.id()));
      return new Factors(totp, step, Stream.concat(others, Stream.of(passkey)).toList(), sources);
    }

    Factors seenAt(String source) {
      Stream<String> all = Stream.concat(Stream.of(source), sources.stream());
      return new Factors(totp, step, passkeys, all.distinct().limit(KEPT_SOURCES).toList());
    }

    List<String> passkeyIds() {
      return passkeys.stream().map(Passkeys.Credential::id).toList();
    }
  }

  Account {
    Name.require("agent", name);
    next = List.copyOf(next);
  }

  boolean isViewer() {
    return device.isEmpty();
  }

  String nextEnrolment() {
    return next.isEmpty() ? "" : next.get(0).enrolment();
  }

  Account at(long number) {
    return new Account(v, name, device, number, consented, key, next, factors);
  }

  /** Returns a copy with keys that the pass phrase alone opens. */
  Account with(Key current, List<Key> waiting) {
    return new Account(v, name, device, revision, true, current, waiting, factors);
  }

  Account with(Factors other) {
    return new Account(v, name, device, revision, consented, key, next, other);
  }

  @Override
  public String toString() {
    return "Account[" + name + "]";
  }
}
