package io.countersign.deploy.local;

import io.countersign.agent.Card;
import io.countersign.agent.PinFile;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.guard.Destruction;
import io.countersign.deploy.local.internal.PartyKeys;
import io.countersign.deploy.tls.TlsIdentity;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.RsaKeys;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * A party of a ring that is being created. Its keys are generated at the start, and its other files
 * come from the ceremony's outcome. It is built in a staging directory and moved into place
 * atomically. Manufacturer-supplied keys are taken from {@link #brought}.
 *
 * <p>Secrets: its identity key, until {@link #close}; others only pass through.
 */
public final class NewParty implements SeatParty {
  private static final int CARD_BITS = 3072;
  private static final String IDENTITY = "identity.pem";

  /** The manufacturer's certificates of a device's identity key. */
  private static final String IDENTITY_MADE = "identity.made.pem";

  private final Plan plan;
  private final Plan.Seat seat;
  private final Path making;
  private final Path place;
  private final IdentitySigner identity;

  private NewParty(Plan plan, Plan.Seat seat, Path making, Path place, IdentitySigner identity) {
    this.plan = plan;
    this.seat = seat;
    this.making = making;
    this.place = place;
    this.identity = identity;
  }

  /**
   * Generates the party's keys, or opens its existing ones.
   *
   * @param making the staging directory, whose parent must exist, and may name a token for the keys
   * @param place the party's final directory
   */
  public static NewParty open(
      Plan plan, Plan.Seat seat, Path making, Path place, SecureRandom random) throws IOException {
    if (Files.notExists(making) && Files.notExists(place)) {
      Path fresh = making.resolveSibling(making.getFileName() + ".new");
      Destruction.ofTree(fresh);
      Path keys = PrivateFiles.folder(fresh.resolve("keys"));
      Optional<Protection> token = Protection.of(making.resolveSibling(""));
      if (token.isPresent()) {
        token.get().copyTo(fresh);
      }
      makeKeys(plan, seat, keys, brought(making), random);
      takeBrought(brought(making), keys);
      PrivateFiles.sync(keys);
      PrivateFiles.move(fresh, making);
      Destruction.ofTree(brought(making));
    }
    Path keys = (Files.exists(place) ? place : making).resolve("keys");
    return new NewParty(plan, seat, making, place, PartyKeys.readIdentity(keys.resolve(IDENTITY)));
  }

  /**
   * Returns the directory for manufacturer-supplied keys: {@code identity.pem} and {@code
   * identity.made.pem} for a device, {@code AGENT.p12} and {@code AGENT.pin} for cards. {@link
   * #open} moves them from there.
   */
  public static Path brought(Path making) {
    return making.resolveSibling("brought");
  }

  private static void takeBrought(Path brought, Path keys) throws IOException {
    if (Files.exists(brought)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(brought)) {
        for (Path file : files) {
          Path key = keys.resolve(file.getFileName().toString());
          Files.deleteIfExists(key);
          byte[] bytes = SecretFile.read(file);
          if (ProtectedFiles.isSecret("keys/" + key.getFileName())) {
            ProtectedFiles.create(key, bytes);
          } else {
            PrivateFiles.create(key, bytes);
          }
          Arrays.fill(bytes, (byte) 0);
        }
      }
    }
  }

  private static void makeKeys(
      Plan plan, Plan.Seat seat, Path keys, Path brought, SecureRandom random) throws IOException {
    Instant from = Instant.ofEpochSecond(plan.issued());
    Duration validity = Duration.ofSeconds(plan.notAfter() - plan.issued());
    List<String> hosts =
        seat.kind() == Role.COORDINATOR ? List.of(Endpoint.parse(seat.door()).host()) : List.of();
    PartyKeys.create(seat.name(), hosts, keys, from, validity, random);
    if (seat.kind() == Role.DEVICE) {
      Arrays.fill(secret(keys.resolve("shares.passphrase"), random), '\0');
    }
    List<Plan.Agent> agents =
        plan.agentsAt(seat.name()).stream().filter(agent -> !hasCard(brought, agent)).toList();
    List<KeyPair> pairs =
        agents.parallelStream().map(agent -> RsaKeys.generate(CARD_BITS)).toList();
    for (int i = 0; i < pairs.size(); i++) {
      String agent = agents.get(i).name();
      char[] pin = secret(keys.resolve(agent + ".pin"), random);
      Card.create(keys.resolve(agent + ".p12"), agent, pin, pairs.get(i));
      ProtectedFiles.encryptInPlace(keys.resolve(agent + ".p12"));
      Arrays.fill(pin, '\0');
    }
  }

  private static boolean hasCard(Path brought, Plan.Agent agent) {
    return Files.exists(brought.resolve(agent.name() + ".p12"))
        && Files.exists(brought.resolve(agent.name() + ".pin"));
  }

  /** Generates a passphrase and writes it to a file. The caller wipes the result. */
  private static char[] secret(Path file, SecureRandom random) throws IOException {
    char[] passphrase = PartyKeys.passphrase(random);
    PartyKeys.secret(file, passphrase);
    return passphrase;
  }

  /** Returns the final directory once it exists, else the staging directory. */
  private Path path() {
    return Files.exists(place) ? place : making;
  }

  private Path keys() {
    return path().resolve("keys");
  }

  @Override
  public IdentitySigner identity() {
    return identity;
  }

  @Override
  public byte[] agreement() throws IOException {
    byte[] pem = SecretFile.read(keys().resolve("agreement.pem"));
    try (AgreementKey key = AgreementKey.fromPem(pem)) {
      return key.spki();
    } finally {
      Arrays.fill(pem, (byte) 0);
    }
  }

  @Override
  public byte[] tls() {
    try {
      return TlsIdentity.read(keys().resolve("tls.p12"), keys().resolve("tls.passphrase"))
          .certificate()
          .getEncoded();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a parsed certificate has no encoding", e);
    }
  }

  @Override
  public List<String> made() throws IOException {
    Path file = keys().resolve(IDENTITY_MADE);
    return Files.exists(file)
        ? CertificateFiles.read(file).stream().map(Octets::hex).toList()
        : List.of();
  }

  @Override
  public List<CeremonyMessage.Card> cards() throws IOException {
    return plan.agentsAt(seat.name()).parallelStream().map(agent -> card(agent.name())).toList();
  }

  private CeremonyMessage.Card card(String agent) {
    char[] pin = PinFile.read(keys().resolve(agent + ".pin"));
    Path file = keys().resolve(agent + ".p12");
    try (Card card = Card.open(file, agent, pin)) {
      return new CeremonyMessage.Card(
          agent,
          HexFormat.of().formatHex(card.publicKey().getEncoded()),
          Card.made(file, agent, pin).stream().map(HexFormat.of()::formatHex).toList());
    } finally {
      Arrays.fill(pin, '\0');
    }
  }

  /** Writes the files that the party needs to run, and moves it into place. */
  @Override
  public void install(Outcome outcome, Clock clock) throws IOException {
    if (Files.notExists(place)) {
      new Installation(plan, seat, making, identity, clock).write(outcome);
      PrivateFiles.folder(place.resolveSibling(""));
      PrivateFiles.move(making, place);
    }
  }

  /** Destroys all of the party's files, staged or installed. */
  @Override
  public void destroy() throws IOException {
    identity.close();
    Destruction.ofTree(making);
    Destruction.ofTree(place);
  }

  @Override
  public void close() {
    identity.close();
  }

  @Override
  public String toString() {
    return "NewParty[" + seat.name() + ", redacted]";
  }
}
