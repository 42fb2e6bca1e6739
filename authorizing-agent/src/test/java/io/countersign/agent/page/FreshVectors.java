package io.countersign.agent.page;

import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static io.countersign.protocol.testing.TestRing.REQUESTER;
import static io.countersign.protocol.testing.TestRing.VISITOR;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.OwnHand;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.RecordDraft;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.FirstSignature;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Makes new {@link PageVectors}. */
final class FreshVectors {
  private static final SignatureAlgorithm RS256 = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final String SERVICE = "crypto";
  private static final String FIRST = "device-1";
  private static final List<String> MACHINES =
      List.of("agent-1-1", "agent-1-2", "agent-2-1", "agent-2-2", "agent-3-1", "agent-3-2");
  private static final Octets TEXT = TestMandates.content("release 1.0");

  private final TestRing made = TestRing.of(2, 3);
  private final TestPeople people = new TestPeople(made);
  private final Ring ring = made.freshRing();
  private final IdentitySigner service = freshIdentity();
  private final Instant now = Instant.now();
  private final Map<String, List<String>> histories = new TreeMap<>();
  private final Map<String, PageVectors.Decision> decisions = new TreeMap<>();

  PageVectors make() {
    succession();
    firstOfVersion3();
    keySetApart();
    people();
    requests();
    notes();
    mandates();
    records();
    proposals();
    chains();
    statements();
    Map<String, Octets> cards = new TreeMap<>();
    for (String name : List.of("ada", "bo", "cy", "dee")) {
      cards.put(name, Octets.of(people.card(name).getPrivate().getEncoded()));
    }
    List<String> records = histories.values().stream().flatMap(List::stream).distinct().toList();
    Map<String, List<Integer>> positions = new TreeMap<>();
    histories.forEach(
        (name, texts) -> positions.put(name, texts.stream().map(records::indexOf).toList()));
    return new PageVectors(now.getEpochSecond(), records, positions, cards, decisions);
  }

  private void succession() {
    Ring old = made.freshRing();
    List<String> texts = new ArrayList<>(List.of(made.text()));
    texts.add(people.take(old, RingChange.of(old).revoke("agent-1-3")));
    histories.put("version 1", List.copyOf(texts));
    FurtherKey successor = FurtherKey.of(old, SWA, "admin");
    RingRecord wanted =
        successor.addedTo(made, old, MACHINES, made.identity(REQUESTER)).record(Instant.now());
    for (int left = 1; left > 0; ) {
      RecordDraft part = RecordDraft.of(old, new Configuration(wanted, old.policy()), 2, 8000);
      texts.add(new TestResharing(made).take(old, part.unsigned()));
      left = part.remaining();
    }
    histories.put("an unfinished change", List.copyOf(texts.subList(0, 3)));
    histories.put("a record left out", List.of(texts.get(0), texts.get(2)));
    RingRecord later = RingChange.of(old).revoke(VISITOR).record(Instant.now());
    Jws.Unsigned next =
        RecordDraft.of(old, new Configuration(later, old.policy()), 2, 8000).unsigned();
    FirstSignature admin =
        new FirstSignature(successor.dealing(), Engines.best(), new SecureRandom());
    byte[] signature = admin.sign(RS256, next.octets()).octets().toByteArray();
    histories.put("a new admin key", plus(texts, next.with(signature).text()));
    histories.put("the former admin key", plus(texts, people.signed(next)));
  }

  private void firstOfVersion3() {
    List<String> both = List.of(SWA, MAIN);
    AccessPolicy policy =
        AccessPolicy.NONE
            .with(new AccessPolicy.Requester(REQUESTER, "", both))
            .with(new AccessPolicy.Requester(VISITOR, "", both));
    MachineRule rule = new MachineRule(List.of(), both, List.of(), List.of(), 0);
    for (String name : ring.record().cards().keySet()) {
      policy = policy.with(new AccessPolicy.Machine(name, List.of(rule), ""));
    }
    histories.put(
        "version 3", List.of(byAdmin(new Configuration(ring.record(), policy).firstPayload())));
    histories.put(
        "version 5", List.of(byAdmin(new Configuration(ring.record(), policy).firstPayload(5))));
    histories.put(
        "version 6", List.of(byAdmin(new Configuration(ring.record(), policy).firstPayload(6))));
    histories.put("an upgrade", List.of(made.text(), people.upgrade(made.freshRing())));
  }

  private void keySetApart() {
    Ring young = made.freshRing();
    RingChange further =
        FurtherKey.of(young, "release", "document")
            .addedTo(made, young, MACHINES, made.identity(REQUESTER));
    histories.put("a key set apart", List.of(made.text(), people.take(young, further)));
  }

  /** Dee serves one device, cy controls a requester, and approvals for the main key are chained. */
  private void people() {
    List<String> texts = new ArrayList<>(List.of(made.text()));
    RingChange change = people.handOver(ring, "ada", "bo", "cy");
    texts.add(people.take(ring, people.add(change, "dee", List.of("device-2"))));
    texts.add(people.take(ring, RingChange.of(ring).refresh(MAIN)));
    texts.add(new TestResharing(made).commit(ring, MAIN));
    AccessPolicy.LocalClass site = new AccessPolicy.LocalClass("site", FIRST, 2, List.of(MAIN));
    RingChange settings =
        withService()
            .policy(p -> p.with(new AccessPolicy.Key(MAIN, Map.of(), false, false, true, false)))
            .policy(p -> p.with(new AccessPolicy.Requester(VISITOR, "cy", List.of(MAIN))))
            .policy(p -> p.withClasses(List.of(site)));
    texts.add(people.take(ring, settings));
    texts.add(people.upgrade(ring));
    histories.put(PageVectors.PEOPLE, texts);

    String next = text(TestPeople.draft(ring, RingChange.of(ring).revoke("dee")).payload());
    Map.of(
            "a repeated field", next.replaceFirst("\\{", "{\"offset\":0,"),
            "an unknown field", next.replaceFirst("\\{", "{\"more\":0,"),
            "a later version", next.replace("\"v\":5", "\"v\":7"),
            "an earlier version", next.replace("\"v\":5", "\"v\":2"),
            "another predecessor", next.replace(ring.hash().hex(), ring.genesis().hex()),
            "an earlier date", next.replaceFirst("\"issued\":\\d+", "\"issued\":1"),
            "an edit beyond its list", next.replaceFirst("(at..:)\\d\\d", "$199"),
            "a revocation", next)
        .forEach((name, json) -> histories.put(name, plus(texts, byAdmin(json.getBytes(UTF_8)))));
  }

  /** Returns the change that adds a crypto service, which may use only the main key and its own. */
  private RingChange withService() {
    HexFormat hex = HexFormat.of();
    try (AgreementKey agreement = AgreementKey.fresh()) {
      String tls = hex.formatHex(TestRing.freshCertificate(SERVICE).getEncoded());
      String identity = hex.formatHex(service.publicKey().spki());
      return FurtherKey.of(ring, "root", "unwrap")
          .addedTo(made, ring, List.of("ada", "bo", "cy"), made.identity(REQUESTER))
          .put(
              new RingRecord.PartyEntry(
                  SERVICE,
                  "service",
                  "host:1",
                  identity,
                  hex.formatHex(agreement.spki()),
                  tls,
                  "",
                  false))
          .policy(p -> p.with(new AccessPolicy.Requester(SERVICE, "", List.of(MAIN, "root"))))
          .policy(p ->
              p.services(all ->
                  all.with(new Services.Domain("live", false, "root", "", 0))
                      .with(new Services.Node(SERVICE, "live"))));
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException(e);
    }
  }

  private static IdentitySigner freshIdentity() {
    try (P256KeyPair pair = P256Keys.generate()) {
      return IdentitySigner.fromPem(pair.pkcs8Pem());
    }
  }

  private void requests() {
    SignedRequest plain = document();
    approve("a document", "ada", plain, TEXT);
    approve("one device", "dee", plain, TEXT);
    approve("another document", "ada", plain, TestMandates.content("release 6.6"));
    approve("a digest alone", "ada", made.byDigest(plain, -1), Octets.EMPTY);
    for (SignatureAlgorithm algorithm : KeyType.RSA.algorithms()) {
      approve(
          algorithm.label(), "ada", made.request(TEXT.toByteArray(), algorithm, "any", now), TEXT);
    }
    for (String act : List.of("refuse", "withdraw")) {
      put(act, "dee", act, plain.jws(), TEXT, List.of());
    }
    long start = now.getEpochSecond();
    altered("expired", REQUESTER, "ada", "\"notAfter\":\\d+", "\"notAfter\":" + (start - 1));
    altered("not yet valid", REQUESTER, "ada", "Before\":\\d+", "Before\":" + (start + 600));
    altered("a hidden character", REQUESTER, "ada", "document.txt", "txt.\u202eexe");
    altered("a second name", REQUESTER, "ada", "\\{", "{\"name\":\"other\",");
    altered("an unknown key", REQUESTER, "ada", "\"main\"", "\"other\"");
    altered("another purpose", REQUESTER, "ada", "\"document\"", "\"x509\"");
    altered("another's signature", VISITOR, "ada", "", "");
    altered("a device as requester", FIRST, "ada", REQUESTER, FIRST);
    altered("one's own request", VISITOR, "cy", REQUESTER, VISITOR);
    altered("a colleague's request", VISITOR, "ada", REQUESTER, VISITOR);
    altered("no right to the key", VISITOR, "ada", "main(.*)operator", "swa$1visitor");
    altered("a service's request", SERVICE, "ada", REQUESTER, SERVICE);
    altered("a service at the admin key", SERVICE, "ada", "main(.*)operator", "swa$1" + SERVICE);
  }

  private void notes() {
    Map.of(
            "a note", "Größe <2.4>",
            "an empty note", "",
            "a note with a hidden character", "a\u202eb",
            "a note with two spaces", "a  b",
            "a note that is too long", "🚀".repeat(65))
        .forEach((name, note) ->
            altered(
                name, REQUESTER, "ada", "\"v\":1(.*)}", "\"v\":2$1,\"note\":\"" + note + "\"}"));
  }

  private void altered(String name, String signer, String person, String pattern, String with) {
    SignedRequest old = made.request(TEXT.toByteArray(), RS256, "any", now.minusSeconds(60));
    Jws jws = signedBy(signer, text(old.jws().payload()).replaceFirst(pattern, with));
    put(name, person, "approve", jws, TEXT, List.of());
  }

  private void mandates() {
    TestMandates mandates = new TestMandates(made, now);
    Batch.Entry whole =
        new Batch.Entry(
            "b", "document", RS256.label(), TEXT.length(), TEXT.sha256().hex(), TEXT, null);
    String batch = text(Batch.of(List.of(TestMandates.entry("a"), whole)).encode());
    String grant = text(mandates.terms(REQUESTER, "document", 1800, 5).encode());
    Map.of(
            "a batch",
            batch,
            "a batch with a wrong entry",
            batch.replace(whole.digest(), "0".repeat(64)),
            "a grant",
            grant,
            "a grant for another requester",
            grant.replace(REQUESTER, VISITOR))
        .forEach((name, json) -> {
          Octets content = TestMandates.content(json);
          approve(name, "ada", mandates.parent(MAIN, name.substring(2, 7), content), content);
        });
  }

  private void records() {
    byte[] next = TestPeople.draft(ring, RingChange.of(ring).revoke("dee")).octets();
    approve("the next record", "ada", made.adminRequest(next, now), Octets.of(next));
    Ring behind = made.freshRing();
    byte[] stale = TestPeople.draft(behind, RingChange.of(behind).revoke(VISITOR)).octets();
    approve("a stale record", "ada", made.adminRequest(stale, now), Octets.of(stale));

    RingChange joins = RingChange.of(ring);
    String enrolment = people.enrol("eve");
    String key = Octets.of(people.card("eve").getPublic().getEncoded()).hex();
    long end = now.getEpochSecond() + 86_400;
    joins
        .put(new RingRecord.AgentEntry("eve", FIRST, "", key, end, false, List.of(MAIN)))
        .policy(p -> p.with(new AccessPolicy.Person("eve", "", "site", enrolment)));
    byte[] local = TestPeople.draft(ring, joins).octets();
    String json = text(made.adminRequest(local, now).jws().payload());
    Jws named = signedBy(REQUESTER, json.replace("document.txt", "local-5-class-site"));
    put("a local change", "ada", "approve", named, Octets.of(local), List.of());
  }

  private void proposals() {
    byte[] next = TestPeople.draft(ring, RingChange.of(ring).revoke("dee")).octets();
    SignedRequest change = made.adminRequest(next, now);
    Octets content = Octets.of(next);
    approve("a card's proposal", "bo", proposedByAda(change, "ada"), content);
    approve("one's own proposal", "ada", proposedByAda(change, "ada"), content);
    approve("a proposal in another's name", "bo", proposedByAda(change, "cy"), content);
    approve("a card's proposal of a document", "bo", proposedByAda(document(), "ada"), TEXT);
  }

  private SignedRequest proposedByAda(SignedRequest like, String signer) {
    byte[] json = text(like.jws().payload()).replace(REQUESTER, "ada").getBytes(UTF_8);
    return people.request(ring, signer, Json.read("request", json, SigningRequest.class));
  }

  private void chains() {
    SignedRequest request = document();
    SignedApproval bo = people.approve(ring, "bo", FIRST, request, "");
    SignedApproval cy = people.approve(ring, "cy", FIRST, request, bo.link());
    TestDelegation delegation = new TestDelegation(people, ring);
    Via via = new Via(delegation.plain("bo", "dee", now.plusSeconds(86_400)), List.of());
    Map.of(
            "a chain", List.of(bo, cy),
            "a chain out of order", List.of(cy, bo),
            "a chain with a gap", List.of(cy),
            "a chain of another request",
                List.of(people.approve(ring, "bo", FIRST, document(), "")),
            "a chain with a delegate", List.of(delegation.approve("bo", FIRST, request, "", via)),
            "approved at one device", List.of(people.approve(ring, "ada", FIRST, request, "")))
        .forEach((name, chain) -> put(name, "ada", "approve", request.jws(), TEXT, chain));
  }

  /** Moves the ring to version 6, so it must come last. */
  private void statements() {
    histories.put(
        PageVectors.STATING,
        plus(Objects.requireNonNull(histories.get(PageVectors.PEOPLE)), people.upgrade(ring, 6)));
    SignedRequest request = document();
    ApproverCard card =
        new PageVectors.FrozenCard(
            "bo",
            ring.agent("bo").orElseThrow().userKey(),
            Octets.of(people.card("bo").getPrivate().getEncoded()));
    List<SignedApproval> bo =
        new OwnHand(ring, card, InstantSource.fixed(now))
            .approveAll(
                request.id(),
                request.jws().text(),
                TEXT,
                Map.of(),
                Duration.ofMinutes(10),
                "Built again",
                Seen.MATCHED);
    put(
        "a chain that states what was seen",
        "ada",
        "approve",
        request.jws(),
        TEXT,
        bo.subList(0, 1));
  }

  private SignedRequest document() {
    return made.request(TEXT.toByteArray(), RS256, "any", now);
  }

  private void approve(String name, String person, SignedRequest request, Octets content) {
    put(name, person, "approve", request.jws(), content, List.of());
  }

  private void put(
      String name,
      String person,
      String act,
      Jws request,
      Octets content,
      List<SignedApproval> chain) {
    Map<String, List<String>> chains =
        Map.of(FIRST, chain.stream().map(one -> one.jws().text()).toList());
    String id = request.payloadSha256().hex();
    decisions.put(name, new PageVectors.Decision(person, act, id, request.text(), content, chains));
  }

  private Jws signedBy(String party, String json) {
    String serial = ring.party(party).orElseThrow().serial();
    IdentitySigner identity = party.equals(SERVICE) ? service : made.identity(party);
    return Jws.sign("ES256", SigningRequest.TYPE, serial, json.getBytes(UTF_8), identity::sign);
  }

  private String byAdmin(byte[] payload) {
    String serial = Ring.serial(ring.swa().publicKey());
    return people.signed(Jws.unsigned("RS256", RingRecord.TYPE, serial, payload));
  }

  private static List<String> plus(List<String> texts, String last) {
    return Stream.concat(texts.stream(), Stream.of(last)).toList();
  }

  private static String text(Octets bytes) {
    return new String(bytes.toByteArray(), UTF_8);
  }
}
