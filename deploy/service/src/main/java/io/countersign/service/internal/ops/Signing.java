package io.countersign.service.internal.ops;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.Label;
import io.countersign.service.internal.policy.Mechanism;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.Protection;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Makes and checks signatures and MACs. Managed ones are compact JWS, attached or detached. */
final class Signing {
  private static final int JWS_PARTS = 3;

  private record Check(String uid, Mechanism mechanism, Accumulator accumulator) {}

  private final Keys keys;
  private final RingSignatures ring;

  Signing(Keys keys, RingSignatures ring) {
    this.keys = keys;
    this.ring = ring;
  }

  /**
   * Signs data.
   *
   * @param payload the data again, or nothing for a detached JWS
   */
  Result sign(Call call, Plaintext plaintext, byte[] payload, Duration timeout)
      throws GeneralSecurityException, IOException {
    if (call.outgoing().ringKey()) {
      return ring.sign(call, plaintext, payload, timeout);
    }
    Keys.Version key = keys.current(call);
    Message message = Message.of(call, key.mechanism(), key.uid(), plaintext);
    // A stream is read only once, so an engine that fails after this point fails the call.
    Accumulator accumulator = start(key);
    message.feed(accumulator::update);
    return Message.output(message.header(), payload, accumulator.finish());
  }

  private static Accumulator start(Keys.Version key) throws GeneralSecurityException {
    return key.handle().use((own, provider) -> Accumulator.start(key.mechanism(), own, provider));
  }

  /** Checks a JWS that holds its data, and returns the data. */
  byte[] verify(Call call, byte[] jws) throws GeneralSecurityException, IOException {
    if (!call.incoming().managed() || jws.length > Encryption.MAX_COMPACT) {
      throw ServiceException.badRequest(
          "the signature is missing: unmanaged or large data needs it apart from the data");
    }
    byte[][] parts = Compact.split(jws, JWS_PARTS);
    byte[] payload = Compact.decode(parts[1]);
    verifyJws(call, parts, Plaintext.of(call.type(), payload));
    return payload;
  }

  /** Checks a signature that comes apart from its data. */
  void verify(Call call, Plaintext plaintext, byte[] signature)
      throws GeneralSecurityException, IOException {
    Protection side = call.incoming();
    if (side.managed()) {
      byte[][] parts = Compact.split(signature, JWS_PARTS);
      if (parts[1].length > 0
          && !(plaintext.isWhole() && Arrays.equals(Compact.decode(parts[1]), plaintext.bytes()))) {
        throw new Rejected("the JWS holds other data");
      }
      verifyJws(call, parts, plaintext);
      return;
    }
    List<Check> checks = new ArrayList<>();
    if (side.ringKey()) {
      checks.add(ringCheck(side.key(), side.mechanism()));
    } else {
      for (Keys.Version key : keys.candidates(call)) {
        checks.add(check(key));
      }
    }
    Check passed = firstMatch(checks, new Message(null, plaintext), signature);
    call.used(passed.uid(), passed.mechanism());
  }

  private void verifyJws(Call call, byte[][] parts, Plaintext plaintext)
      throws GeneralSecurityException, IOException {
    Header header = Header.decode(parts[0]);
    Protection side = call.incoming();
    Check check;
    if (side.ringKey()) {
      header.requireFor(call);
      if (!header.kid().equals(RingSignatures.uid(side.key()))
          || !side.accepts(side.key(), header.mechanism())) {
        throw new Rejected("the rule does not accept the key or mechanism");
      }
      check = ringCheck(side.key(), header.mechanism());
      call.used(check.uid(), check.mechanism());
    } else {
      check = check(keys.named(call, header));
    }
    firstMatch(List.of(check), new Message(parts[0], plaintext), Compact.decode(parts[2]));
  }

  private static Check check(Keys.Version key) throws GeneralSecurityException {
    Mechanism mechanism = key.mechanism();
    return new Check(
        key.uid(),
        mechanism,
        mechanism.isAsymmetric()
            ? Accumulator.start(mechanism, key.publicKey(), null)
            : start(key));
  }

  private Check ringCheck(String key, Mechanism mechanism) throws GeneralSecurityException {
    return new Check(
        RingSignatures.uid(key),
        mechanism,
        Accumulator.start(mechanism, ring.requiredKey(key), null));
  }

  private static Check firstMatch(List<Check> checks, Message message, byte[] signature)
      throws IOException {
    message.feed((bytes, from, length) ->
        checks.forEach(check -> check.accumulator().update(bytes, from, length)));
    return checks.stream()
        .filter(check -> check.accumulator().matches(signature))
        .findFirst()
        .orElseThrow(Rejected::notAuthentic);
  }

  /** Returns the JWK set of the public keys with which a caller may sign or verify. */
  String jwks(Policy policy, Caller caller) {
    Map<String, JWK> found = new LinkedHashMap<>();
    List<Protection> sides =
        policy.rulesOf(caller).stream()
            .flatMap(rule -> rule.decision().sides().stream())
            .filter(side -> side.mechanism().kind() == Mechanism.Kind.SIGNATURE)
            .distinct()
            .toList();
    for (Protection side : sides) {
      if (side.ringKey()) {
        String uid = RingSignatures.uid(side.key());
        ring.publicKey(side.key()).ifPresent(key -> found.put(uid, jwk(uid, key, null)));
      }
      for (Label label : side.labels()) {
        for (Keys.Version key : keys.accepted(policy, caller, label)) {
          JWSAlgorithm algorithm = JWSAlgorithm.parse(key.mechanism().toString());
          found.put(key.uid(), jwk(key.uid(), key.publicKey(), algorithm));
        }
      }
    }
    return new JWKSet(List.copyOf(found.values())).toString();
  }

  private static JWK jwk(String uid, PublicKey key, @Nullable JWSAlgorithm algorithm) {
    return key instanceof RSAPublicKey rsa
        ? new RSAKey.Builder(rsa).keyID(uid).keyUse(KeyUse.SIGNATURE).algorithm(algorithm).build()
        : new ECKey.Builder(Curve.P_256, (ECPublicKey) key)
            .keyID(uid)
            .keyUse(KeyUse.SIGNATURE)
            .algorithm(algorithm)
            .build();
  }
}
