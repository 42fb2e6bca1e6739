package io.countersign.deploy.client.internal;

import io.countersign.agent.ApproverCard;
import io.countersign.client.ClientException;
import io.countersign.client.internal.CheckCodes;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.client.internal.Coordinators;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.tls.CardTls;
import io.countersign.deploy.tls.UnjudgedTls;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;

/**
 * An approver's connection to a ring, made from a card and a connection file alone.
 *
 * <p>A server with an unknown certificate may be a coordinator whose certificate was renewed. It is
 * asked for records, which the admin key signs, and for nothing else until they pin it.
 */
public final class CardConnection {
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;

  private final ConnectionFile file;
  private final ApproverCard card;
  private final CardCalls calls;
  private final RecordCache cache;

  private final Consumer<String> warnings;

  /** Chooses the serving coordinator. Its own connections accept any certificate. */
  private volatile Coordinators failover = new Coordinators(List.of());

  private boolean hasWarned;

  private final IdentityHashMap<CoordinatorConnection, ConnectionFile.Coordinator> entries =
      new IdentityHashMap<>();
  private final Map<ConnectionFile.Coordinator, CoordinatorConnection> pinned = new HashMap<>();

  /**
   * Reads the cached records. Call {@link #synchronize} before anything else.
   *
   * @param caches the directory under which the records are kept
   */
  public CardConnection(
      ConnectionFile file, Path caches, ApproverCard card, Consumer<String> warnings) {
    this.file = file;
    this.card = card;
    this.calls = new CardCalls(file.genesis(), card);
    this.cache = new RecordCache(caches, file.genesis(), warnings);
    this.warnings = warnings;
    followRecord();
  }

  /** Calls the coordinators of the newest known record from now on, or else those of the file. */
  private synchronized void followRecord() {
    List<ConnectionFile.Coordinator> wanted =
        cache.size() > file.sequence() && file.interim().isEmpty()
            ? ConnectionFile.of(ring(), CoordinatorAddresses.of(ring(), file).current())
                .coordinators()
            : List.of();
    List<CoordinatorConnection> lines =
        (wanted.isEmpty() ? file.coordinators() : wanted).stream().map(this::lineTo).toList();
    if (!lines.equals(failover.connections())) {
      failover = new Coordinators(lines);
    }
  }

  private CoordinatorConnection lineTo(ConnectionFile.Coordinator to) {
    for (CoordinatorConnection line : failover.connections()) {
      if (entry(line).name().equals(to.name()) && entry(line).api().equals(to.api())) {
        return line;
      }
    }
    CoordinatorConnection line = connect(to, UnjudgedTls.client());
    entries.put(line, to);
    return line;
  }

  /**
   * Fetches the records that the cache lacks.
   *
   * @throws EvidenceException if they are not the ring's, or end before the connection file's
   */
  public synchronized void synchronize() throws InterruptedException {
    if (cache.size() == 0) {
      int _ = explained(this::fetchFirst);
    }
    int _ = call(this::fetch);
    Ring ring = ring();
    if (!ring.name().equals(file.ring())
        || ring.hash(file.sequence()).filter(file.hash()::equals).isEmpty()) {
      throw new EvidenceException(
          "ring-record:sequence",
          "the connection file names record %s of ring %s, which the coordinator's records lack:"
                  .formatted(file.sequence(), file.ring())
              + " tell your administrator");
    }
    followRecord();
    Optional<String> warning = CoordinatorAddresses.warningAbout(file, ring);
    if (warning.isPresent() && !hasWarned) {
      hasWarned = true;
      warnings.accept(warning.get());
    }
  }

  public synchronized Ring ring() {
    file.interim().ifPresent(cache.ring()::accept);
    return cache.ring();
  }

  public synchronized boolean hasRecords() {
    return cache.size() > 0;
  }

  /** Fails if a stored record has been damaged since it was verified. */
  public synchronized void requireIntactRecords() {
    cache.requireIntact();
  }

  /** Returns the records from record 0, and verifies them all, which takes time. */
  public synchronized List<String> records() {
    return cache.texts();
  }

  /** Runs a call on the serving coordinator, over a connection that the ring's record pins. */
  public synchronized <T> T call(Coordinators.Call<T> call) throws InterruptedException {
    return explained(any -> onPinned(any, call));
  }

  /** Returns connections on which an administrator's card stands in for a requester. */
  public Coordinators asProposer() {
    return new Coordinators(failover.connections().stream().map(this::withPass).toList());
  }

  private CoordinatorConnection withPass(CoordinatorConnection any) {
    ProposerPass pass = new ProposerPass(calls);
    return new CoordinatorConnection(
        any,
        (target, timeout, complete) ->
            onPinned(any, line -> pass.send(line, target, timeout, complete)));
  }

  private <T> T onPinned(CoordinatorConnection any, Coordinators.Call<T> call)
      throws InterruptedException {
    CoordinatorConnection line = pinnedLine(any);
    try {
      return call.on(line);
    } catch (ClientException e) {
      if (!isUnpinned(e) || fetch(any) == 0) {
        throw e;
      }
      return call.on(line);
    }
  }

  private synchronized CoordinatorConnection pinnedLine(CoordinatorConnection any) {
    return pinned.computeIfAbsent(
        entry(any), one -> connect(one, CardTls.pinnedBy(ring(), one.name(), Clock.systemUTC())));
  }

  private int fetchFirst(CoordinatorConnection any) throws InterruptedException {
    try {
      return fetch(connect(entry(any), CardTls.pinnedTo(entry(any).tlsKey())));
    } catch (ClientException e) {
      if (!isUnpinned(e)) {
        throw e;
      }
      return fetch(any);
    }
  }

  /** Returns the number of new records. */
  private synchronized int fetch(CoordinatorConnection line) throws InterruptedException {
    int before = cache.size();
    try {
      while (true) {
        byte[] body = calls.send(line, "/v1/records/" + cache.size(), "", Duration.ZERO);
        cache.add(CoordinatorConnection.RecordBody.of(body).record());
      }
    } catch (ClientException e) {
      if (e.status() != NOT_FOUND) {
        throw e;
      }
      if (cache.size() > before) {
        file.interim().ifPresent(cache.ring()::accept);
      }
      return cache.size() - before;
    }
  }

  private <T> T explained(Coordinators.Call<T> call) throws InterruptedException {
    try {
      return failover.call(call);
    } catch (ClientException e) {
      if (e.status() != UNAUTHORIZED
          || !CheckCodes.ofRefusal(String.valueOf(e.getMessage())).equals("call:card")) {
        throw e;
      }
      throw new ClientException(
          e.code(),
          FORBIDDEN,
          "call:card: ring %s does not accept this card of %s: use your current card, or give your"
                  .formatted(file.ring(), card.name())
              + " enrolment request to an administrator");
    }
  }

  private ConnectionFile.Coordinator entry(CoordinatorConnection any) {
    return Objects.requireNonNull(entries.get(any));
  }

  private static boolean isUnpinned(ClientException failure) {
    return failure.status() == 0 && !CheckCodes.ofTls(failure).isEmpty();
  }

  private static CoordinatorConnection connect(ConnectionFile.Coordinator to, SSLContext tls) {
    return new CoordinatorConnection(to.name(), to.api().toString(), tls);
  }
}
