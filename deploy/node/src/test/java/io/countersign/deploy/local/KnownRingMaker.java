package io.countersign.deploy.local;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.deploy.tls.SelfSigned;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.testing.InsecureCards;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.DealtShare;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.SafePrimes;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Generates the simulator's ring, {@code simulate/internal/fixture/known-ring.json}: its
 * configuration record and all its secrets, which are therefore public. Run it again only when the
 * record format changes, because that changes the meaning of every seed.
 */
public final class KnownRingMaker {
  private static final Instant ISSUED = Instant.parse("2026-01-01T00:00:00Z");
  private static final Duration CENTURY = Duration.ofDays(36_500);
  private static final String IMPOSTOR = "impostor";

  private final RingPlan plan;
  private final SecretArithmetic engine = Engines.best();
  private final SecureRandom random = new SecureRandom();
  private final List<RingRecord.PartyEntry> parties = new ArrayList<>();
  private final Map<String, String> serials = new LinkedHashMap<>();
  private final Map<String, String> identities = new TreeMap<>();
  private final Map<String, String> agreements = new TreeMap<>();
  private final Map<String, String> cards = new TreeMap<>();
  private final Map<String, Map<String, List<String>>> shares = new TreeMap<>();

  private KnownRingMaker(RingPlan plan) {
    this.plan = plan;
  }

  /** Argument: the file to write. */
  public static void main(String[] arguments) throws IOException {
    RingPlan.Guarding guarding =
        new RingPlan.Guarding(
            3, Duration.ofSeconds(2), Duration.ofSeconds(6), Duration.ofSeconds(16));
    RingPlan plan = new RingPlan("simulated", 2048, new Threshold(3, 4), guarding);
    new KnownRingMaker(plan).write(Path.of(arguments[0]));
  }

  private void write(Path file) throws IOException {
    List<RingRecord.AgentEntry> agents = new ArrayList<>();
    for (String device : plan.devices()) {
      party(device, Role.DEVICE);
      plan.agents(device).forEach(agent -> agents.add(agent(agent, device)));
    }
    List<RingRecord.PartyEntry> devices = List.copyOf(parties);
    plan.devices().forEach(device -> party(Names.agentsNode(device), Role.AGENTS));
    party(Names.COORDINATOR, Role.COORDINATOR);
    party(IMPOSTOR, Role.COORDINATOR);
    party(Names.REQUESTER, Role.REQUESTER);
    plan.guarding().names().forEach(source -> party(source, Role.HEARTBEAT));
    Dealing swa = deal(InsecureTestPrimes.first(), Set.of(Family.ADD));
    Dealing main = deal(InsecureTestPrimes.second(), Set.of(Family.ADD, Family.MULT));
    FirstRecordSigner maker = new FirstRecordSigner(plan, devices, serials, swa, engine, random);
    String record =
        maker
            .ring(
                parties,
                agents,
                List.of(
                    maker.key(RingRecord.SWA, "admin", swa, false),
                    maker.key(FirstRecordSigner.MAIN, "document", main, false)),
                plan.guarding().policies(plan.devices()),
                ISSUED)
            .text();
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("record", record);
    all.put("identities", identities);
    all.put("agreements", agreements);
    all.put("cards", cards);
    all.put("shares", shares);
    Files.writeString(
        file, new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(all) + "\n");
  }

  private Dealing deal(SafePrimes primes, Set<Family> families) {
    Dealing dealing = new Dealer(engine, random).deal(primes, plan.threshold(), families);
    for (Family family : families) {
      for (int i = 1; i <= plan.devices().size(); i++) {
        DealtShare share = dealing.share(family, i);
        shares
            .computeIfAbsent(plan.devices().get(i - 1), name -> new TreeMap<>())
            .put(
                dealing.record(family).keyId().toString(),
                IntStream.range(0, share.size()).mapToObj(r -> text(share.octets(r))).toList());
      }
    }
    return dealing;
  }

  private void party(String name, Role role) {
    P256KeyPair identity = P256Keys.generate();
    P256KeyPair agreement = P256Keys.generate();
    identities.put(name, text(identity.pkcs8()));
    agreements.put(name, text(agreement.pkcs8()));
    SelfSigned tls = SelfSigned.create(name, "known".toCharArray(), ISSUED, CENTURY);
    serials.put(
        name, io.countersign.protocol.engine.IdentityPublicKey.fromSpki(identity.spki()).serial());
    try {
      parties.add(
          new RingRecord.PartyEntry(
              name,
              role.label(),
              role == Role.REQUESTER ? "" : "127.0.0.1:" + (25_000 + parties.size()),
              HexFormat.of().formatHex(identity.spki()),
              HexFormat.of().formatHex(agreement.spki()),
              HexFormat.of().formatHex(tls.certificate().getEncoded()),
              "",
              false));
    } catch (java.security.cert.CertificateEncodingException e) {
      throw new IllegalStateException(e);
    }
  }

  private RingRecord.AgentEntry agent(String name, String device) {
    KeyPair card = InsecureCards.next();
    cards.put(name, text(card.getPrivate().getEncoded()));
    return new RingRecord.AgentEntry(
        name,
        device,
        Names.agentsNode(device),
        HexFormat.of().formatHex(card.getPublic().getEncoded()),
        ISSUED.plus(CENTURY).getEpochSecond(),
        false,
        List.of(RingRecord.SWA, FirstRecordSigner.MAIN));
  }

  private static String text(byte[] octets) {
    return Base64.getEncoder().encodeToString(octets);
  }
}
