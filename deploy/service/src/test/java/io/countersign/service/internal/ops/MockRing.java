package io.countersign.service.internal.ops;

import io.countersign.client.RequestStatus;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Answer;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.storage.MemoryStorage;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A ring whose requests are in the state that a test sets. */
public final class MockRing implements Requester {
  private static final KeyPair KEY = generate();

  final Map<String, ToBeSigned> created = new HashMap<>();
  final Map<String, ToBeSigned> submitted = new HashMap<>();
  String state = "signed";
  boolean lies;
  long notAfter = 86_400;

  private static KeyPair generate() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(1024);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public String name() {
    return "service";
  }

  @Override
  public Optional<RSAPublicKey> publicKey(String key) {
    return key.equals("main") ? Optional.of((RSAPublicKey) KEY.getPublic()) : Optional.empty();
  }

  @Override
  public Request create(String key, ToBeSigned toBeSigned) {
    String id = "%064x".formatted(created.size());
    created.put(id, toBeSigned);
    return new Request(id, "jws", notAfter);
  }

  @Override
  public Answer submit(Request request, Optional<Octets> content, Duration timeout) {
    submitted.put(request.id(), Objects.requireNonNull(created.get(request.id())));
    return await(request.id(), timeout);
  }

  @Override
  public Answer await(String id, Duration timeout) {
    try {
      Signature signer = Signature.getInstance("NONEwithRSA");
      signer.initSign(KEY.getPrivate());
      signer.update(HexFormat.of().parseHex("3031300d060960864801650304020105000420"));
      Octets digest = Objects.requireNonNull(submitted.get(id)).digest();
      signer.update((lies ? digest.sha256() : digest).toByteArray());
      return new Answer(
          new RequestStatus(id, state, "", "", true), Octets.of(signer.sign()), Octets.EMPTY);
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns the operations of a service whose policy names no ring key. */
  public static Operations operations(KeyServer keys) {
    return new MockRing().serving(keys);
  }

  /** Returns the operations of a service whose ring keeps each request waiting for approvers. */
  public static Operations undecided(KeyServer keys) {
    MockRing ring = new MockRing();
    ring.state = "collecting";
    ring.notAfter = Instant.now().plus(Duration.ofDays(1)).getEpochSecond();
    return ring.serving(keys);
  }

  private Operations serving(KeyServer keys) {
    return new Operations(keys, new RingSignatures(this, new MemoryStorage(), Clock.systemUTC()));
  }
}
