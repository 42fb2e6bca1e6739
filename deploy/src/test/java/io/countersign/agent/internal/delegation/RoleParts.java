package io.countersign.agent.internal.delegation;

import io.countersign.agent.internal.delegation.DelegationCalls.KeyWanted;
import io.countersign.agent.internal.delegation.DelegationCalls.Matter;
import io.countersign.agent.internal.delegation.DelegationCalls.NewRole;
import io.countersign.agent.internal.delegation.DelegationCalls.Outcome;
import io.countersign.agent.internal.held.ClearKey;
import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.KeyStores;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.People;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.deploy.fuzz.ScratchFile;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Fuzz targets for a delegation service's steps that use a key, a role's files, and the answers.
 */
public final class RoleParts implements DelegationService.Host {
  private static final String ROLE = "duty";
  private static final NewRole NEW_ROLE =
      new NewRole(ROLE, List.of("bo", "cy"), "127.0.0.1:7443", "invitation");

  private final Ring ring = People.RING.snapshot();
  private final Octets context =
      DelegationCalls.context(ring, KeyStores.NODE, DelegationCalls.copyId(ROLE, ""));
  private final Path folder;
  private final Octets wrapped;

  private RoleParts(Path folder) {
    this.folder = folder;
    try (ClearKey key = ClearKey.generate(ROLE, 2048)) {
      wrapped = key.wrap(new byte[32], context.toByteArray());
    }
  }

  /**
   * @param offer a valid unlock offer of {@code device-1}
   */
  public static Map<String, Entry> of(Path folder, String offer) throws IOException {
    RoleParts parts = new RoleParts(folder);
    DelegationService desk = parts.desk(parts.ring, folder.resolve("held"));
    parts.enrol(
        call(desk, DelegationCalls.ROLE, NEW_ROLE, DelegationCalls.RoleKey.class).enrolment());
    Map<String, Entry> all = parts.files();
    all.putAll(
        Map.of(
            "delegation-role", parts.roles(),
            "delegation-key", parts.keys(desk),
            "delegation-sign", parts.signing(desk, offer),
            "delegation-answer", parts.answers()));
    return all;
  }

  @Override
  public void audit(LogEntry entry) {}

  @Override
  public boolean isUsable(String serial) {
    return true;
  }

  /** Returns the same key each time, because a new one is slow to make. */
  @Override
  public ClearKey generate(String name, String invitation) {
    return ClearKey.unwrap(name, wrapped, new byte[32], context.toByteArray()).orElseThrow();
  }

  private DelegationService desk(Ring of, Path files) {
    return new DelegationService(
        KeyStores.NODE, of, files, new DelegationHistory(), this, Scene.CLOCK);
  }

  private void enrol(String enrolment) {
    Enrolment card = Enrolment.verified(enrolment);
    long end = Scene.NOW.plus(Duration.ofDays(800)).getEpochSecond();
    RingChange change = RingChange.of(ring);
    for (String device : People.DEVICES) {
      change.put(
          new RingRecord.AgentEntry(
              ROLE, device, "", card.userKey(), end, false, List.of(TestRing.MAIN)));
    }
    Delegations.Role role = new Delegations.Role(ROLE, NEW_ROLE.holders());
    People.CARDS.take(
        ring,
        change.policy(policy ->
            policy
                .with(new AccessPolicy.Person(ROLE, "", "", enrolment))
                .delegations(all -> all.enrolled(card).with(role))));
  }

  /** Returns a part for the call that makes a role's key, at a node that takes any invitation. */
  private Part roles() {
    Path files = folder.resolve("new");
    DelegationService desk = desk(People.RING, files);
    return Part.json(
            json -> {
              ScratchFile.remove(files);
              Part.accepted(post(desk, DelegationCalls.ROLE, json).length > 0);
            },
            NEW_ROLE)
        .upTo(DelegationCalls.MAX_BYTES);
  }

  /** Returns a part for the key-encrypting key that a holder seals to the desk. */
  private Part keys(DelegationService desk) {
    DelegationFolder files = new DelegationFolder(folder.resolve("held"));
    Copy first = files.copy(DelegationCalls.copyId(ROLE, "")).orElseThrow();
    return Part.of(
        Form.OCTETS,
        kek -> {
          files.write(first); // Each use replaces the key-encrypting key.
          Outcome outcome =
              supplying(
                  desk,
                  DelegationCalls.SHARE,
                  key -> new DelegationCalls.Share(ROLE, "bo", key),
                  box -> kek);
          Part.accepted(outcome.wanted().isEmpty());
        },
        open("bo", Objects.requireNonNull(first.key().boxes().get("bo"))));
  }

  /** Returns a part for what goes with a statement that makes the key approve or refuse. */
  private Part signing(DelegationService desk, String offer) {
    TestDelegation made = new TestDelegation(People.CARDS, ring);
    List<String> statements =
        List.of(
            made.via(Statement.APPROVE, ROLE, "", Scene.REQUEST, "bo").statements().get(0),
            made.via(Dissent.REFUSE, ROLE, "", Scene.REQUEST, "cy").statements().get(0));
    String earlier = People.CARDS.approve(ring, "ada", "device-1", Scene.REQUEST, "").jws().text();
    Matter good =
        new Matter(
            Scene.REQUEST.jws().text(),
            Octets.of(Scene.DOCUMENT),
            Map.of("device-1", List.of(earlier)),
            Map.of("device-1", offer, "device-2", ""),
            60,
            "not this one");
    return Part.of(
            Form.TYPED,
            input -> {
              String statement = Part.selected(statements, input);
              Matter matter = Json.read("fuzz", Part.rest(input), Matter.class);
              Outcome outcome =
                  supplying(
                      desk,
                      DelegationCalls.ACT,
                      key -> new DelegationCalls.Act(statement, matter, key),
                      box -> open(Statement.read(statement).agent(), box));
              Part.accepted(!outcome.signed().isEmpty());
            },
            Part.numbered(statements, either -> Json.write(good)))
        .upTo(DelegationCalls.MAX_BYTES);
  }

  /** Returns parts for a role's files, on which a holder's approval makes the key sign. */
  private Map<String, Entry> files() throws IOException {
    Path source = folder.resolve("used");
    new DelegationFolder(source)
        .write(
            new DelegationFolder(folder.resolve("held"))
                .copy(DelegationCalls.copyId(ROLE, ""))
                .orElseThrow());
    String statement =
        new TestDelegation(People.CARDS, ring)
            .via(Statement.APPROVE, ROLE, "", Scene.REQUEST, "bo")
            .statements()
            .get(0);
    Matter matter =
        new Matter(
            Scene.REQUEST.jws().text(),
            Octets.of(Scene.DOCUMENT),
            Map.of("device-1", List.of()),
            Map.of(),
            60,
            "");
    Consumer<DelegationService> approve =
        desk -> {
          Outcome outcome =
              supplying(
                  desk,
                  DelegationCalls.ACT,
                  key -> new DelegationCalls.Act(statement, matter, key),
                  box -> box.open(People.CARDS.agreement("bo"), context).orElse(new byte[32]));
          Part.accepted(!outcome.signed().isEmpty());
        };
    approve.accept(desk(ring, source)); // Writes the ballot.
    return DelegationServiceParts.files("role", source, ring, approve::accept);
  }

  /** Returns a part for the first answer that a holder gets from a desk. */
  private Part answers() {
    Octets own;
    try (ClearKey card = generate(ROLE, "")) {
      own = Octets.of(card.agreement().orElseThrow().publicKey().getEncoded());
    }
    Octets recipient = Octets.of(People.CARDS.agreement("ada").spki());
    return Part.json(
        json -> {
          Queue<byte[]> answers = new ArrayDeque<>(List.of(json, Json.write(Outcome.NOTHING)));
          try (ClearKey card = generate(ROLE, "")) {
            new DelegationClient(ring, KeyStores.NODE, (path, call) -> answers.remove())
                .share(card, ROLE);
          }
        },
        Outcome.wanting(new KeyWanted(SealedBox.seal(own, context, new byte[32]), recipient)));
  }

  private byte[] open(String holder, SealedBox box) {
    return box.open(People.CARDS.agreement(holder), context).orElseThrow();
  }

  /** Makes a call, and repeats it with a key-encrypting key if the desk asks for one. */
  private Outcome supplying(
      DelegationService desk,
      String path,
      Function<SealedBox, Object> body,
      Function<SealedBox, byte[]> kek) {
    Outcome first = call(desk, path, body.apply(DelegationCalls.NO_KEY), Outcome.class);
    if (first.wanted().isEmpty()) {
      return first;
    }
    KeyWanted wanted = first.wanted().get(0);
    SealedBox key = SealedBox.seal(wanted.recipient(), context, kek.apply(wanted.box()));
    return call(desk, path, body.apply(key), Outcome.class);
  }

  private static <T> T call(DelegationService desk, String path, Object body, Class<T> answer) {
    return Json.read("fuzz", post(desk, path, Json.write(body)), answer);
  }

  private static byte[] post(DelegationService desk, String path, byte[] json) {
    return Objects.requireNonNull(desk.routes().get(path)).apply(json);
  }
}
