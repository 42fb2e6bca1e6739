package io.countersign.agent.internal.delegation;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.internal.held.ClearKey;
import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.KeyStores;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.People;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.deploy.fuzz.ScratchFile;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Fuzz targets for the calls to a node's delegation service, and for its files. */
public final class DelegationServiceParts implements DelegationService.Host {
  private DelegationServiceParts() {}

  @Override
  public void audit(LogEntry entry) {}

  @Override
  public boolean isUsable(String serial) {
    return true;
  }

  @Override
  public ClearKey generate(String name, String invitation) {
    throw new EvidenceException("invitation", "nobody was invited");
  }

  /** The delegation service holds no key, so it refuses each call after reading it. */
  public static Part calls(Path folder) {
    Map<String, UnaryOperator<byte[]>> routes =
        new DelegationService(
                KeyStores.NODE,
                People.RING,
                folder,
                new DelegationHistory(),
                new DelegationServiceParts(),
                Scene.CLOCK)
            .routes();
    TestDelegation made = new TestDelegation(People.CARDS, People.RING);
    String certificate = made.plain("ada", "bo", Scene.NOW.plusSeconds(600));
    String statement =
        made.via(Statement.APPROVE, "ada", certificate, Scene.REQUEST, "bo").statements().get(0);
    DelegationCalls.Matter matter = matter();
    List<Map.Entry<String, Object>> calls =
        List.of(
            Map.entry(
                DelegationCalls.ACT,
                new DelegationCalls.Act(statement, matter, DelegationCalls.NO_KEY)),
            Map.entry(
                DelegationCalls.REVOKE, new DelegationCalls.Revoke(made.revocation(certificate))),
            Map.entry(
                DelegationCalls.ROLE,
                new DelegationCalls.NewRole(
                    "duty", List.of("ada"), "127.0.0.1:7443", "invitation")),
            Map.entry(
                DelegationCalls.SHARE,
                new DelegationCalls.Share("duty", "ada", DelegationCalls.NO_KEY)));
    return Part.of(
            Form.TYPED,
            input ->
                Part.refusedBy(
                    EvidenceException.class,
                    () -> {
                      var _ =
                          Objects.requireNonNull(routes.get(Part.selected(calls, input).getKey()))
                              .apply(Part.rest(input));
                    }),
            Part.numbered(calls, call -> Json.write(call.getValue())))
        .upTo(DelegationCalls.MAX_BYTES);
  }

  /**
   * Returns parts for what goes with a valid statement, on a delegation that the delegation service
   * holds, and for that delegation's files.
   */
  public static Map<String, Entry> acts(Path folder) throws IOException {
    Ring ring = People.RING.snapshot();
    TestDelegation made = new TestDelegation(People.CARDS, ring);
    People.CARDS.take(
        ring, made.addHeld(RingChange.of(ring), "gus", KeyStores.NODE, People.DEVICES));
    // With one of two delegates, the delegation service checks everything and then waits, so it
    // needs no key.
    String certificate = made.substitution("gus", 2, Scene.NOW.plusSeconds(600), "bo", "cy");
    new DelegationFolder(folder)
        .write(
            Copy.of(
                new PublicCard("gus", ring.agent("gus").orElseThrow().userKey()), certificate, ""));
    UnaryOperator<byte[]> act =
        Objects.requireNonNull(
            new DelegationService(
                    KeyStores.NODE,
                    ring,
                    folder,
                    new DelegationHistory(),
                    new DelegationServiceParts(),
                    Scene.CLOCK)
                .routes()
                .get(DelegationCalls.ACT));
    String statement =
        made.via(Statement.APPROVE, "gus", certificate, Scene.REQUEST, "bo").statements().get(0);
    byte[] call = Json.write(new DelegationCalls.Act(statement, matter(), DelegationCalls.NO_KEY));
    Part.accepted(act.apply(call).length > 0); // Writes the ballot.
    Map<String, Entry> parts =
        files("delegation", folder, ring, desk -> Part.accepted(act(desk, call).length > 0));
    parts.put(
        "delegation-act",
        Part.json(
                json -> {
                  DelegationCalls.Matter matter =
                      Json.read("fuzz", json, DelegationCalls.Matter.class);
                  Part.accepted(
                      act.apply(
                                  Json.write(
                                      new DelegationCalls.Act(
                                          statement, matter, DelegationCalls.NO_KEY)))
                              .length
                          > 0);
                },
                matter())
            .upTo(DelegationCalls.MAX_BYTES));
    return parts;
  }

  private static byte[] act(DelegationService desk, byte[] call) {
    return Objects.requireNonNull(desk.routes().get(DelegationCalls.ACT)).apply(call);
  }

  /**
   * Returns a part for each of the two files in a delegation service's folder, a copy and its
   * ballot. A new delegation service starts with that file replaced, serves a call, and sweeps,
   * which no damaged file may stop.
   */
  static Map<String, Entry> files(
      String prefix, Path source, Ring ring, Part.Parser<DelegationService> call)
      throws IOException {
    Map<String, byte[]> good = new HashMap<>();
    try (Stream<Path> files = Files.list(source)) {
      for (Path file : files.toList()) {
        good.put(file.toFile().getName(), Files.readAllBytes(file));
      }
    }
    Part.same(2, good.size());
    Path folder = source.resolveSibling(prefix + "-files");
    Map<String, Entry> parts = new HashMap<>();
    good.forEach((name, sample) ->
        parts.put(
            prefix + "-" + name.substring(name.lastIndexOf('.') + 1),
            Part.of(
                Form.JSON,
                content -> {
                  ScratchFile.remove(folder);
                  Files.createDirectories(folder);
                  for (Map.Entry<String, byte[]> file : good.entrySet()) {
                    Files.write(folder.resolve(file.getKey()), file.getValue());
                  }
                  Files.write(folder.resolve(name), content);
                  serve(folder, ring, call);
                },
                sample)));
    return parts;
  }

  private static void serve(Path folder, Ring ring, Part.Parser<DelegationService> call)
      throws Exception {
    DelegationService desk =
        new DelegationService(
            KeyStores.NODE,
            ring,
            folder,
            new DelegationHistory(),
            new DelegationServiceParts(),
            Scene.CLOCK);
    try {
      call.parse(desk);
    } finally {
      assertThatNoException().as("the sweep").isThrownBy(desk::sweep);
    }
  }

  private record PublicCard(String name, RSAPublicKey publicKey) implements ApproverCard {
    @Override
    public byte[] sign(byte[] message) {
      return People.CARDS.signer(name).sign(message);
    }

    @Override
    public void close() {}
  }

  private static DelegationCalls.Matter matter() {
    return new DelegationCalls.Matter(
        Scene.REQUEST.jws().text(),
        Octets.of(Scene.DOCUMENT),
        Map.of("device-1", List.of()),
        Map.of(),
        60,
        "");
  }
}
