package io.countersign.agent.internal.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.agent.internal.factor.RandomTokens;
import io.countersign.agent.internal.factor.Totp;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.util.encoders.Base32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A key store with a real folder and audit log, and the page's side of its calls. */
abstract class StoreFixture implements KeyStoreService.Host {
  static final TestRing MADE = TestRing.of(2, 3, 3, 2);
  static final String NODE = "agents-3";
  static final String ORIGIN = "https://approve.example.com:8443";
  static final String PHRASE = "0123456789ABCDEFGHJK";
  static final String BUNDLE = "{\"wrapped\":\"under the pass phrase\"}";

  final Ring ring = MADE.freshRing();
  final TestPeople people = new TestPeople(MADE);
  final List<String> texts = new ArrayList<>(List.of(MADE.text()));
  Instant now = Instant.now();
  String source = "192.0.2.1";
  byte[] secret;
  String enrolment;
  NodeLog log;
  ConsoleFolder folder;
  KeyStoreService store;
  @TempDir Path directory;

  private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);

  @Override
  public String record(long sequence) {
    return texts.get(Math.toIntExact(sequence));
  }

  @Override
  public StoreAnswer overview(String target) {
    return StoreAnswer.json(200, Map.of("asked", target));
  }

  @BeforeEach
  void create() throws IOException {
    folder = new ConsoleFolder(directory.resolve(ConsoleFolder.NAME));
    log = NodeLog.create(directory.resolve("log"), owner(), Clock.systemUTC());
    restart();
  }

  @AfterEach
  void stop() throws IOException {
    log.close();
  }

  /** Restarts the node, and returns the kinds of the console's entries in its log. */
  List<String> restart() throws IOException {
    log.close();
    ConsoleHistory history = new ConsoleHistory();
    List<String> kinds = new ArrayList<>();
    log =
        NodeLog.open(
            directory.resolve("log"),
            owner(),
            Clock.systemUTC(),
            entry -> {
              history.accept(entry);
              kinds.add(entry.kind());
            });
    log.remember(history);
    store =
        new KeyStoreService(
            new KeyStoreService.Parts(
                NODE, ring, MADE.agreement(NODE), folder, log, history, clock, ORIGIN, this));
    return kinds.stream().filter(kind -> kind.startsWith("console-")).toList();
  }

  private LogOwner owner() {
    return new LogOwner(
        new NodeIdentity(NODE, MADE.identity(NODE).publicKey().serial()),
        MADE.identity(NODE)::sign,
        ring.party(NODE).orElseThrow()::verify);
  }

  Path file(String name) {
    return directory.resolve(ConsoleFolder.NAME).resolve(name);
  }

  JsonNode call(String target, Object body) {
    return Json.read(
        "test", store.call(target, Json.write(body), source).body().toByteArray(), JsonNode.class);
  }

  JsonNode ok(String target, Object body) {
    JsonNode answer = call(target, body);
    assertThat(answer.has("code")).as(answer.toString()).isFalse();
    return answer;
  }

  String refusal(String target, Object body) {
    return call(target, body).path("code").asText("accepted");
  }

  String invite(String name, String device) {
    return folder.invite(name, device, now.plusSeconds(600));
  }

  /** Gives a person a new key pair. */
  String newKeys(String name, String node) {
    return Enrolment.verified(people.enrol(name)).served(node).sign(people.signer(name));
  }

  /**
   * Sets up TOTP, and returns its first code. Passes over a secret that repeats a code within two
   * hours, because a code that two steps share uses up both.
   */
  Calls.Factor setUp(String token) {
    for (int offers = 0; offers < 10; offers++) {
      secret =
          Base32.decode(ok("/factor-setup", new Calls.ByToken(token)).get("totpSecret").asText());
      if (hasDistinctCodes(240)) {
        return nextCode();
      }
    }
    throw new AssertionError("every offered secret repeats a code");
  }

  private boolean hasDistinctCodes(int steps) {
    return LongStream.range(0, steps)
            .mapToObj(i -> Totp.code(secret, Totp.step(now) + i))
            .distinct()
            .count()
        == steps;
  }

  Calls.Factor nextCode() {
    now = now.plusSeconds(30);
    return new Calls.Factor(Calls.Factor.TOTP, Totp.code(secret, Totp.step(now)));
  }

  /** Wraps as api.md says, without the code under test. */
  Calls.Enrol application(String name, String invitation) throws GeneralSecurityException {
    enrolment = newKeys(name, NODE);
    byte[] extracted = hmac(Octets.of(enrolment.getBytes(UTF_8)).sha256().toByteArray(), PHRASE);
    byte[] key = hmac(extracted, "countersign/console/consent\1");
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        Cipher.ENCRYPT_MODE,
        new SecretKeySpec(key, "AES"),
        new GCMParameterSpec(128, new byte[12]));
    byte[] sealed = cipher.doFinal(BUNDLE.getBytes(UTF_8));
    byte[] wrapped = ByteBuffer.allocate(12 + sealed.length).put(new byte[12]).put(sealed).array();
    return new Calls.Enrol(invitation, enrolment, RandomTokens.encode(wrapped), setUp(invitation));
  }

  private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(key, "HmacSHA256"));
    return mac.doFinal(text.getBytes(UTF_8));
  }

  /** Enrols ada and releases her registration. */
  void enrol(String device) throws GeneralSecurityException {
    ok("/enrol", application("ada", invite("ada", device)));
    folder.consent("ada", PHRASE);
  }

  Calls.Attempt attempt() {
    return new Calls.Attempt("ada", "", nextCode());
  }

  /** Returns a proven session of ada. */
  String signIn() {
    String session = ok("/sign-in", attempt()).get("session").asText();
    ok("/prove", new Calls.Proof(session, sign("prove", session)));
    return session;
  }

  String sign(String operation, String... lines) {
    return sign(people.signer("ada"), operation, lines);
  }

  String sign(Jws.Signer key, String operation, String... lines) {
    String text =
        "countersign/console/%s\n%s\n%s\nada\n%s"
            .formatted(operation, ring.genesis().hex(), NODE, String.join("\n", lines));
    return RandomTokens.encode(key.sign(text.getBytes(UTF_8)));
  }

  /** Puts a card of ada into the record. */
  void list(String signed) {
    Enrolment card = Enrolment.verified(signed);
    RingChange change =
        ring.policy().people().isEmpty() ? people.handOver(ring, "bo", "cy") : RingChange.of(ring);
    long end = now.plus(Duration.ofDays(700)).getEpochSecond();
    change.put(
        new RingRecord.AgentEntry(
            "ada",
            "device-1",
            "",
            card.userKey(),
            end,
            false,
            List.of(RingRecord.SWA, TestRing.MAIN)));
    change.policy(policy ->
        policy
            .with(new AccessPolicy.Person("ada", "", "", signed))
            .delegations(all -> all.enrolled(card)));
    texts.add(people.take(ring, change));
  }
}
