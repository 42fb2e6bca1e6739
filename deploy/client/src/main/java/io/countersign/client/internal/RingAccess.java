package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.client.SigningOptions;
import io.countersign.client.SigningResult;
import io.countersign.client.ToBeSigned;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.config.internal.StateCache;
import io.countersign.deploy.tls.TlsException;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A requester's access to a ring: its verified configuration, the coordinators' API, and the
 * identity that signs requests. Safe for concurrent use.
 */
public final class RingAccess implements AutoCloseable {
  private static final int NOT_FOUND = 404;

  private final Clock clock = Clock.systemUTC();
  private final Optional<Path> directory;
  private final String requester;
  private final Ring ring;
  private final RecordFiles records;
  private final BiFunction<String, String, CoordinatorConnection> connect;
  private final IdentitySigner identity;
  private final Coordinators coordinators;
  private final PendingRequests pending;
  private final Subjects subjects;
  private final Conditions conditions;
  private volatile boolean wasConfirmed;

  /**
   * @param directory the requester's directory
   * @param addresses the API address, as {@code host:port}, by coordinator name
   */
  public RingAccess(
      Path directory,
      String requester,
      Map<String, String> addresses,
      Ring ring,
      RecordFiles records,
      TlsKeys tls,
      IdentitySigner identity) {
    this.directory = Optional.of(directory);
    this.requester = requester;
    this.ring = ring;
    this.records = records;
    this.identity = identity;
    connect =
        (name, address) -> new CoordinatorConnection(name, address, ring, tls, records, clock);
    coordinators = new Coordinators(connections(addresses));
    conditions = new Conditions();
    subjects = new Subjects(ring, coordinators);
    pending =
        new PendingRequests(directory.resolve("requests"), ring, requester, identity, clock)
            .asking(subjects::areTaken);
  }

  /**
   * Creates the access of a CI job, whose identity key is temporary.
   *
   * @param connect gives the connection for a coordinator's name and address
   */
  public RingAccess(
      Path directory,
      String requester,
      Map<String, String> addresses,
      Ring ring,
      BiFunction<String, String, CoordinatorConnection> connect,
      JobTokens job,
      IdentitySigner identity) {
    this.directory = Optional.empty();
    this.requester = requester;
    this.ring = ring;
    this.records = new RecordFiles(directory.resolve("record.jws"));
    this.identity = identity;
    this.connect = connect;
    coordinators = new Coordinators(connections(addresses));
    conditions = new Conditions();
    subjects = new Subjects(ring, coordinators);
    pending =
        new PendingRequests(directory.resolve("requests"), ring, requester, identity, job, clock)
            .asking(subjects::areTaken);
  }

  private List<CoordinatorConnection> connections(Map<String, String> addresses) {
    List<CoordinatorConnection> connections = new ArrayList<>();
    addresses.forEach((name, address) -> connections.add(connect.apply(name, address)));
    return connections;
  }

  /** Calls these coordinators from now on. The map is as for the constructor. */
  public void connectTo(Map<String, String> addresses) {
    coordinators.replace(connections(addresses));
  }

  /**
   * Loads a requester's {@code client.conf} and keys. It does not connect yet.
   *
   * @throws IOException naming the file that cannot be used, and why
   */
  public static RingAccess open(Path clientConf) throws IOException {
    try {
      return open(clientConf, ClientSettings.read(clientConf));
    } catch (EvidenceException | CheckFailed | TlsException | IllegalArgumentException e) {
      throw new IOException("cannot use " + clientConf + ": " + e.getMessage(), e);
    }
  }

  private static RingAccess open(Path clientConf, ClientSettings settings) throws IOException {
    Ring ring =
        new StateCache(
                clientConf, settings.firstRecord(), settings.firstRecordHash(), settings.state())
            .load();
    RecordFiles records = new RecordFiles(settings.firstRecord());
    TlsKeys tls = TlsKeys.read(settings.keystore(), settings.passphraseFile());
    byte[] pem = SecretFile.read(settings.identityKey());
    try {
      return new RingAccess(
          settings.directory(),
          settings.requester(),
          settings.coordinators(),
          ring,
          records,
          tls,
          IdentitySigner.fromPem(pem));
    } finally {
      Arrays.fill(pem, (byte) 0);
    }
  }

  /** Returns the verified configuration, as of the last {@link #refresh}. */
  public Ring ring() {
    return ring;
  }

  /** Returns the requester's own directory. A CI job has none. */
  public Optional<Path> directory() {
    return directory;
  }

  public String requester() {
    return requester;
  }

  /** Signs a statement with the requester's identity key. */
  public Jws signed(String type, byte[] payload) {
    return Jws.sign("ES256", type, identity.publicKey().serial(), payload, identity::sign);
  }

  public Coordinators coordinators() {
    return coordinators;
  }

  public PendingRequests pending() {
    return pending;
  }

  public Submitter submitter() {
    return new Submitter(coordinators, pending, clock, conditions, Map.of());
  }

  /** Applies newer configuration records, which may have added, changed or deleted a key. */
  public void refresh() throws IOException, InterruptedException {
    var _ = confirm();
  }

  /** As {@link #refresh}. Returns true if a serving coordinator has said that none is newer. */
  public boolean confirm() throws IOException, InterruptedException {
    try {
      records.apply(ring, stored -> {});
      while (true) {
        long wanted = ring.sequence() + 1;
        byte[] answer = coordinators.optional().get("/v1/records/" + wanted, Duration.ZERO);
        records.add(ring, wanted, CoordinatorConnection.RecordBody.of(answer).record());
      }
    } catch (ClientException e) {
      // 404: there is no newer record. Without a coordinator, the local records have to do.
      if (e.status() != NOT_FOUND && !e.transientFailure()) {
        throw e;
      }
      wasConfirmed = e.status() == NOT_FOUND;
      return e.status() == NOT_FOUND;
    } catch (EvidenceException e) {
      throw new IOException("a configuration record is not valid: " + e.getMessage(), e);
    }
  }

  /**
   * Returns a key as of the last {@link #refresh}.
   *
   * @throws IllegalArgumentException if the ring has no such key
   */
  public Ring.KeySet keySet(String name) {
    return ring.key(name)
        .filter(key -> !key.deleted())
        .orElseThrow(() ->
            new IllegalArgumentException(
                "ring %s has no key '%s': see countersign status".formatted(ring.name(), name)));
  }

  /** As {@link #keySet}. */
  public SigningKey key(String name) {
    return SigningKey.of(ring, keySet(name));
  }

  /** Returns true if requests may have a subject. Before record version 5, it asks the ring. */
  public boolean takesSubjects() {
    return subjects.areTaken();
  }

  /** Returns the parameters of a request, for {@link #pending}. */
  public PendingRequests.Spec spec(String key, ToBeSigned item, SigningOptions options) {
    ToBeSigned toBeSigned = subjects.asSent(item);
    return new PendingRequests.Spec(
        toBeSigned.name(),
        toBeSigned.size(),
        toBeSigned.digest(),
        toBeSigned.content(),
        keySet(key),
        toBeSigned.algorithm(),
        options.mode(),
        options.validity(),
        toBeSigned.purpose(),
        options.note(),
        "",
        toBeSigned.subject());
  }

  /** Returns a new signed request, which is neither stored nor sent. */
  public SignedRequest request(String key, ToBeSigned toBeSigned, SigningOptions options) {
    return pending.create(spec(key, toBeSigned, options));
  }

  /**
   * Asks for a signature and waits. The request is stored in the requester's directory until it
   * ends, so the same call resumes it.
   */
  public SigningResult sign(
      String key, ToBeSigned toBeSigned, SigningOptions options, Duration wait)
      throws IOException, InterruptedException {
    return SigningOperation.of(submitter(), spec(key, toBeSigned, options), options.grant())
        .run(wait, seen -> {})
        .result();
  }

  /**
   * As {@link #refresh} and then {@link #sign}, usually in one call to the coordinator.
   *
   * @param item is asked again if the records have changed
   * @param seen receives each state that polling finds
   */
  public SigningResult refreshAndSign(
      String key,
      Supplier<ToBeSigned> item,
      SigningOptions options,
      Duration wait,
      Consumer<Answer> seen)
      throws IOException, InterruptedException {
    long known = ring.sequence();
    if (wasConfirmed) {
      AtomicBoolean accepted = new AtomicBoolean();
      try {
        // Another process may have stored a newer record, and a request that rests on it.
        records.apply(ring, stored -> {});
        ToBeSigned made = item.get();
        // A newer record may allow the subject, and the stored request would stay without it.
        if (made.subject().isEmpty() || takesSubjects()) {
          Submitter conditional =
              new Submitter(coordinators, pending, clock, conditions, Map.of("ifRecord", known));
          return SigningOperation.of(conditional, spec(key, made, options), options.grant())
              .run(
                  wait,
                  answer -> {
                    accepted.set(true);
                    seen.accept(answer);
                  })
              .result();
        }
      } catch (ClientException e) {
        if (accepted.get()
            || e.transientFailure()
            || !(e.code().equals("outdated-record") || findsRecordAfter(known))) {
          throw e;
        }
      } catch (IllegalArgumentException | EvidenceException e) {
        if (accepted.get() || !findsRecordAfter(known)) {
          throw e;
        }
      }
    }
    refresh();
    return SigningOperation.of(submitter(), spec(key, item.get(), options), options.grant())
        .run(wait, seen)
        .result();
  }

  private boolean findsRecordAfter(long known) throws IOException, InterruptedException {
    refresh();
    return ring.sequence() > known;
  }

  /** Erases the identity key from memory. */
  @Override
  public void close() {
    identity.close();
  }
}
