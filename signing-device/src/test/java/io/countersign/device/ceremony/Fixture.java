package io.countersign.device.ceremony;

import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanAccess;
import io.countersign.protocol.ceremony.PlanGuard;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.ceremony.RingBefore;
import io.countersign.protocol.ceremony.internal.TrialRules;
import io.countersign.protocol.engine.Ci;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.testing.InsecureCards;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A 2-of-3 ring with six agents on one node, and the keys of its parties, made once. */
@SuppressWarnings("ArrayRecordComponent") // The records are never compared.
final class Fixture {
  static final List<String> DEVICES = List.of("amber", "birch", "cobalt");
  static final String AGENTS = "agents";
  static final String LEAD = "amber";
  static final Octets SOFTWARE = Octets.of(new byte[] {1}).sha256();
  static final long ISSUED = 1_800_000_000L;

  private static final Map<String, Keys> KEYS = new ConcurrentHashMap<>();

  /** The keys that a party keeps. */
  record Keys(IdentitySigner identity, byte[] agreement, byte[] tls) {}

  private Fixture() {}

  static Plan plan() {
    return plan(List.of("parallel"));
  }

  /**
   * @param modes signing modes of the document key
   */
  static Plan plan(List<String> modes) {
    List<Plan.Seat> seats = new ArrayList<>();
    List<Plan.Agent> agents = new ArrayList<>();
    for (String device : DEVICES) {
      seats.add(new Plan.Seat(device, "device", "127.0.0.1:" + (25000 + seats.size())));
      agents.add(new Plan.Agent(device + "-anna", device, AGENTS, List.of("swa", "main")));
      agents.add(new Plan.Agent(device + "-bert", device, AGENTS, List.of("swa", "main")));
    }
    seats.add(new Plan.Seat(AGENTS, "agents", "127.0.0.1:25010"));
    seats.add(new Plan.Seat("hub", "coordinator", "127.0.0.1:25011", "127.0.0.1:25012"));
    seats.add(new Plan.Seat("clerk", "requester", ""));
    return new Plan(
        Plan.VERSION,
        "test",
        "00112233445566778899aabbccddeeff",
        ISSUED,
        ISSUED + 1000L * 24 * 3600,
        LEAD,
        seats,
        agents,
        List.of(key("swa", "admin", List.of("parallel")), key("main", "document", modes)),
        PlanGuard.NONE,
        List.of(),
        RingBefore.NONE,
        PlanAccess.NONE);
  }

  /** Returns a plan with a party of every role. */
  static Plan everyRole() {
    Plan small = plan();
    List<Plan.Seat> seats = new ArrayList<>();
    for (Plan.Seat seat : small.seats()) {
      boolean guarded = seat.kind() == Role.DEVICE;
      seats.add(
          guarded
              ? new Plan.Seat(seat.name(), seat.role(), seat.address(), "h:" + seats.size())
              : seat);
    }
    seats.add(new Plan.Seat("amber-server", "message-server", "127.0.0.1:25020"));
    seats.add(new Plan.Seat("pulse", "heartbeat", "127.0.0.1:25021"));
    seats.add(new Plan.Seat("moon", "satellite", "127.0.0.1:25022"));
    return new Plan(
        Plan.VERSION,
        small.ring(),
        small.nonce(),
        small.issued(),
        small.notAfter(),
        small.lead(),
        seats,
        small.agents(),
        small.keys(),
        new PlanGuard(1, 1, List.of("amber-anna"), 1000, 15_000, 86_400_000),
        List.of(),
        RingBefore.NONE,
        PlanAccess.NONE);
  }

  /** Returns a plan for devices certified by one manufacturer. */
  static Plan certified() {
    String certificate = HexFormat.of().formatHex(keys("acme").tls());
    return with(
        plan().keys(), new Plan.Manufacturer("acme", certificate, List.of("HSM 2"), List.of()));
  }

  /** Returns a plan in which birch deals the document key. */
  static Plan withTwoLeads() {
    PlanKey main = plan().key("main");
    return with(
        List.of(
            plan().swa(),
            new PlanKey(
                main.name(),
                main.purpose(),
                main.bits(),
                main.threshold(),
                main.algorithms(),
                main.devices(),
                main.quorums(),
                main.digestOnly(),
                "birch",
                PlanKey.Existing.NONE)));
  }

  /** Returns a plan in which birch adds a document key to an existing ring. */
  static Plan further() {
    Plan ring = plan();
    HexFormat hex = HexFormat.of();
    List<Plan.Seat> seats = ring.seats(Role.DEVICE);
    List<RingRecord.PartyEntry> devices =
        seats.stream()
            .map(seat ->
                new RingRecord.PartyEntry(
                    seat.name(),
                    seat.role(),
                    seat.address(),
                    hex.formatHex(keys(seat.name()).identity().publicKey().spki()),
                    hex.formatHex(keys(seat.name()).agreement()),
                    hex.formatHex(keys(seat.name()).tls()),
                    "",
                    false))
            .toList();
    List<RingRecord.AgentEntry> people =
        ring.agents().stream()
            .map(agent ->
                new RingRecord.AgentEntry(
                    agent.name(),
                    agent.device(),
                    agent.node(),
                    card(agent.name()),
                    ring.notAfter(),
                    false,
                    agent.keys()))
            .toList();
    List<PlanKey> keys = List.of(key("release", "document", List.of("parallel")));
    return new Plan(
        Plan.VERSION,
        ring.ring(),
        ring.nonce(),
        ring.issued(),
        ring.notAfter(),
        "birch",
        seats,
        Plan.ofOneOwner(ring.agents(), keys),
        keys,
        PlanGuard.NONE,
        List.of(),
        new RingBefore(3, SOFTWARE.hex(), devices, people, List.of("swa", "main")),
        PlanAccess.NONE);
  }

  private static Plan with(List<PlanKey> keys, Plan.Manufacturer... manufacturers) {
    Plan plan = plan();
    return new Plan(
        plan.v(),
        plan.ring(),
        plan.nonce(),
        plan.issued(),
        plan.notAfter(),
        plan.lead(),
        plan.seats(),
        plan.agents(),
        keys,
        plan.guard(),
        List.of(manufacturers),
        RingBefore.NONE,
        plan.access());
  }

  private static PlanKey key(String name, String purpose, List<String> modes) {
    Map<String, List<String>> algorithms = new java.util.HashMap<>();
    modes.forEach(
        mode -> algorithms.put(mode, List.of(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256.label())));
    Map<String, Integer> quorums = new java.util.HashMap<>();
    DEVICES.forEach(device -> quorums.put(device, 2));
    return new PlanKey(name, purpose, 2048, 2, algorithms, DEVICES, quorums, false);
  }

  static Keys keys(String party) {
    return KEYS.computeIfAbsent(party, Fixture::make);
  }

  private static Keys make(String name) {
    try (P256KeyPair identity = P256Keys.generate();
        P256KeyPair agreement = P256Keys.generate()) {
      return new Keys(
          IdentitySigner.fromPem(identity.pkcs8Pem()),
          agreement.spki(),
          certificate(name, ISSUED + 24 * 3600));
    }
  }

  @SuppressWarnings("JavaUtilDate") // BouncyCastle's builder takes nothing else.
  static byte[] certificate(String name, long notAfter) {
    try (P256KeyPair pair = P256Keys.generate()) {
      X500Name subject = new X500Name("CN=" + name);
      PrivateKey key =
          KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(pair.pkcs8()));
      return new X509v3CertificateBuilder(
              subject,
              BigInteger.ONE,
              new Date((ISSUED - 3600) * 1000),
              new Date(notAfter * 1000),
              subject,
              SubjectPublicKeyInfo.getInstance(pair.spki()))
          .build(new JcaContentSignerBuilder("SHA256withECDSA").build(key))
          .getEncoded();
    } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static final Map<String, String> CARDS = new ConcurrentHashMap<>();

  static String card(String agent) {
    return CARDS.computeIfAbsent(
        agent, a -> HexFormat.of().formatHex(InsecureCards.next().getPublic().getEncoded()));
  }

  static SeatSetup setup(Plan plan, String name, Optional<SeatSecrets> secrets) {
    Keys keys = keys(name);
    boolean hosts = plan.seat(name).orElseThrow().kind() == Role.AGENTS;
    return SeatSetup.of(
        plan,
        name,
        keys.identity(),
        keys.agreement(),
        keys.tls(),
        SOFTWARE,
        hosts
            ? plan.agentsAt(name).stream()
                .map(agent -> new CeremonyMessage.Card(agent.name(), card(agent.name()), List.of()))
                .toList()
            : List.of(),
        secrets,
        List.of());
  }

  static byte[] passphrase() {
    byte[] line = "a passphrase for tests\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII);
    return Arrays.copyOf(line, line.length);
  }

  static Plan withEd25519() {
    return with(List.of(plan().swa(), ed25519(plan().key("main"))));
  }

  /** Returns a plan in which both keys are Ed25519. */
  static Plan withoutDealer() {
    return withEd25519Admin(ed25519(plan().key("main")));
  }

  /** Each device's approvers have a node of their own, as a ring with a policy needs. */
  static Plan withEd25519Admin(PlanKey main) {
    Plan plan = plan();
    List<String> keys = List.of("swa", "main");
    List<Plan.Seat> seats = new ArrayList<>(plan.seats());
    seats.removeIf(seat -> seat.kind() == Role.AGENTS);
    DEVICES.forEach(
        device -> seats.add(new Plan.Seat(device + "-agents", "agents", device + ":1")));
    List<Plan.Agent> agents = new ArrayList<>();
    AccessPolicy policy = AccessPolicy.NONE.with(new AccessPolicy.Requester("clerk", "", keys));
    for (Plan.Agent agent : plan.agents()) {
      agents.add(new Plan.Agent(agent.name(), agent.device(), agent.device() + "-agents", keys));
      policy = policy.with(new AccessPolicy.Machine(agent.name(), TrialRules.EVERYTHING, ""));
    }
    return new Plan(
        Plan.NEW_RING,
        plan.ring(),
        plan.nonce(),
        plan.issued(),
        plan.notAfter(),
        LEAD,
        seats,
        agents,
        List.of(ed25519(plan.swa()), main),
        PlanGuard.NONE,
        List.of(),
        RingBefore.NONE,
        PlanAccess.of(policy));
  }

  private static PlanKey ed25519(PlanKey like) {
    Ci.require(Sodium.isUsable(), "libsodium");
    return new PlanKey(
        like.name(),
        like.purpose(),
        256,
        2,
        Map.of("parallel", List.of("Ed25519")),
        "frost",
        like.devices(),
        like.quorums(),
        like.purpose().equals("document"),
        "",
        PlanKey.Existing.NONE);
  }
}
