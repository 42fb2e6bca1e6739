package io.countersign.service.internal.ops;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.deploy.config.ConfigException;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.keys.Roots;
import io.countersign.service.internal.keys.TestKeys;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.Operation;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.PolicyReader;
import io.countersign.service.internal.policy.Sentence;
import io.countersign.service.internal.storage.MemoryStorage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Random;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Operations over keys in memory and a mock ring, with a policy that a test can replace. */
final class Bench implements AutoCloseable {
  static final Caller APP = Caller.named("local:app");
  static final byte[] DATA = "invoice 42".getBytes(UTF_8);

  KeyServer keys = TestKeys.open();
  final MockRing ring = new MockRing();
  final MemoryStorage tickets = new MemoryStorage();
  Operations operations = at(Instant.EPOCH);
  Policy policy;
  private int serial;

  /** Allows the operations from a to b and back, for two types if the data is managed. */
  Bench(String mechanism, String ops, boolean managed) {
    policy = policy("k { mechanism = " + mechanism + ", importable = true }", rules(ops, managed));
  }

  Operations at(Instant now) {
    return new Operations(
        keys, new RingSignatures(ring, tickets, Clock.fixed(now, ZoneOffset.UTC)));
  }

  /** Goes on with the same root key and an empty store. */
  void loseTheStore() {
    keys.close();
    keys = TestKeys.open();
    operations = at(Instant.EPOCH);
  }

  /** Goes on with an empty store, after a rotation of the root key. */
  void loseTheStoreAndRotateTheRoot(IntSupplier minRootVersion) {
    keys.close();
    keys =
        KeyServer.open(
            new Roots(
                List.of(TestKeys.root(), new byte[32]),
                minRootVersion,
                /* askedForEarlier= */ true),
            TestKeys.DOMAIN,
            new MemoryStorage(),
            TestKeys.SETTINGS,
            TestKeys.SETTINGS.openEngines(),
            engine -> true,
            event -> {},
            Clock.systemUTC());
    operations = at(Instant.EPOCH);
  }

  static String rules(String ops, boolean managed) {
    String rule =
        "{ who = app, op = [%s], from = %s, to = %s, type = [%s], label = k, managed = %b }\n";
    return managed
        ? rule.formatted(ops, "a", "b", "doc, small", true)
            + rule.formatted(ops, "b", "a", "doc", true)
        : rule.formatted(ops, "a", "b", "doc", false);
  }

  void change(String labels, String rules) {
    policy = policy(labels, rules);
  }

  private Policy policy(String labels, String rules) {
    try {
      return PolicyReader.parse(
          """
          domain = test
          serial = %d
          groups { app = ["local:app", "local:other"] }
          types { doc { max-size = 2 MiB }, small { max-size = 16 } }
          labels { %s }
          rules = [ %s ]
          """
              .formatted(++serial, labels, rules));
    } catch (ConfigException e) {
      throw new AssertionError(e);
    }
  }

  Call call(String op) {
    return call(op, "a", "b", "doc");
  }

  Call call(String op, String from, String to, String type) {
    return new Call(policy, APP, new Sentence(Operation.parse(op), from, to, type));
  }

  byte[] run(String op, byte[] data) {
    return run(call(op), data);
  }

  byte[] run(Call call, byte[] data) {
    return ((Result.Data) operations.perform(call, Input.of(data))).bytes();
  }

  boolean isValid(Call call, byte[] data, byte @Nullable [] signature) {
    Input input = new Input(data, signature, 0, Duration.ZERO);
    return ((Result.Verdict) operations.perform(call, input)).valid();
  }

  byte[] stream(Call call, byte[] data) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Result result =
        operations.stream(call, new ByteArrayInputStream(data), out, null, Duration.ZERO);
    return result instanceof Result.Data made ? made.bytes() : out.toByteArray();
  }

  boolean isValidStream(String op, byte[] data, byte[] signature) throws IOException {
    InputStream in = new ByteArrayInputStream(data);
    Result result =
        operations.stream(call(op), in, OutputStream.nullOutputStream(), signature, Duration.ZERO);
    return ((Result.Verdict) result).valid();
  }

  io.countersign.service.internal.keys.Label label() {
    return KeyLabels.all(policy).get(0);
  }

  static byte[] large(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return bytes;
  }

  static byte[] flipped(byte[] bytes, int index) {
    byte[] copy = bytes.clone();
    copy[index] ^= 1;
    return copy;
  }

  @Override
  public void close() {
    keys.close();
  }
}
