package io.countersign.admin.internal.session;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.Patience;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.SigningOperation;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.internal.CoordinatorAddresses;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a requester, or of an administrator's card, to the coordinator. {@link
 * #close()} erases the identity key or closes the card.
 */
public final class Session implements SigningSession {
  private final Config config;
  private final Credentials keys;
  private final ApiClient api;
  private final EvidenceFetcher evidenceFetcher = new EvidenceFetcher();
  private final Clock clock;
  private final Listener listener;
  private @Nullable RingAccess access;

  /** The coordinators that {@link #api} calls. */
  private List<ClientConfig.Coordinator> called;

  private boolean hasWarned;

  /** The name under which a session asks, whom it calls, and where it keeps unfinished work. */
  public record Config(
      String requester, List<ClientConfig.Coordinator> coordinators, Path folder) {}

  private Session(ClientConfig config, NodeKeys keys, Clock clock, Listener listener) {
    this(
        new Config(config.requester(), config.coordinators(), config.folder()),
        new RequesterCredentials(config, keys, clock),
        clock,
        listener);
  }

  private Session(Config config, Credentials keys, Clock clock, Listener listener) {
    this.listener = listener;
    this.config = config;
    this.keys = keys;
    this.clock = clock;
    this.api = keys.connect();
    this.called = addresses().current();
  }

  /** Opens a session that reports no progress. */
  public static Session open(RingFolder folder) {
    return open(folder, Listener.SILENT);
  }

  /** Opens a session that verifies only the records after the cached or pinned state. */
  public static Session open(RingFolder folder, Listener listener) {
    Clock clock = Clock.systemUTC();
    ClientConfig config = NodeConfigReader.readClient(folder.clientConfig());
    return new Session(config, NodeKeys.openCached(folder.clientConfig(), clock), clock, listener);
  }

  /** Opens a session that verifies every stored record, for work that checks or passes them on. */
  public static Session uncached(RingFolder folder, Listener listener) {
    Clock clock = Clock.systemUTC();
    ClientConfig config = NodeConfigReader.readClient(folder.clientConfig());
    return new Session(config, NodeKeys.open(config.sources(), clock), clock, listener);
  }

  /** Opens the session of an administrator's card, with current records. */
  public static Session of(Proposer proposer, Listener listener)
      throws IOException, InterruptedException {
    return of(proposer, CardCredentials.open(proposer, listener, Optional.empty()), listener);
  }

  /** As the other overload, for a command that waits. */
  public static Session of(Proposer proposer, Listener listener, Patience patience)
      throws IOException, InterruptedException {
    return of(proposer, CardCredentials.open(proposer, listener, Optional.of(patience)), listener)
        .waitBy(patience);
  }

  private static Session of(Proposer proposer, CardCredentials card, Listener listener) {
    List<ClientConfig.Coordinator> coordinators =
        proposer.connection().coordinators().stream()
            .map(one -> new ClientConfig.Coordinator(one.name(), one.api()))
            .toList();
    return new Session(
        new Config(card.person().name(), coordinators, card.folder()),
        card,
        Clock.systemUTC(),
        listener);
  }

  /** Lets the session's calls try until a command's wait ends. Returns this. */
  public Session waitBy(Patience patience) {
    api.connections().waitBy(patience);
    if (access != null) {
      access.coordinators().waitBy(patience);
    }
    return this;
  }

  /** Returns the requester's own keys, and fails for a card. */
  public RequesterCredentials requester() {
    if (keys instanceof RequesterCredentials own) {
      return own;
    }
    throw new AdminException(Reason.LOCAL, "a card only proposes changes: run this as a requester");
  }

  public boolean isByCard() {
    return keys instanceof CardCredentials;
  }

  public Config config() {
    return config;
  }

  @Override
  public Listener listener() {
    return listener;
  }

  public CoordinatorAddresses addresses() {
    return new CoordinatorAddresses(ring(), config.coordinators());
  }

  /** Calls the coordinators of the current record from now on. A card's connection does that. */
  public synchronized void followRecord() {
    List<ClientConfig.Coordinator> now = addresses().current();
    if (!isByCard() && !now.equals(called)) {
      called = now;
      api.connections().replace(newConnection().connections().connections());
      if (access != null) {
        access.connectTo(addresses().byName());
      }
    }
  }

  /** Says once if {@code client.conf} is out of date. */
  synchronized void warnOfAddresses() {
    Optional<String> difference = addresses().difference();
    if (difference.isPresent() && !isByCard() && !hasWarned) {
      hasWarned = true;
      listener.progress(
          "warning: client.conf %s: 'countersign status' has the cure".formatted(difference.get()));
    }
  }

  public ApiClient api() {
    return api;
  }

  @Override
  public Ring ring() {
    return keys.ring();
  }

  public Credentials keys() {
    return keys;
  }

  /** Returns a new connection that uses the TLS keys of the current record, and does not wait. */
  public ApiClient newConnection() {
    return keys.connect();
  }

  /** Opens a session whose configuration records are current. */
  public static Session current(RingFolder folder, Listener listener) throws InterruptedException {
    return refreshed(open(folder, listener));
  }

  /** As the other overload, for a command that waits. */
  public static Session current(RingFolder folder, Listener listener, Patience patience)
      throws InterruptedException {
    return refreshed(open(folder, listener).waitBy(patience));
  }

  private static Session refreshed(Session session) throws InterruptedException {
    boolean ready = false;
    try {
      RecordSync.refresh(session);
      ready = true;
      return session;
    } finally {
      if (!ready) {
        session.close();
      }
    }
  }

  /** Returns the client library's view of this session. Closing the session closes it. */
  @Override
  public RingAccess access() {
    if (access == null) {
      access = requester().access();
      api.connections().patience().ifPresent(access.coordinators()::waitBy);
    }
    return access;
  }

  /**
   * Returns the operation for one signature, whose request is stored in the requester's directory.
   */
  public SigningOperation operation(PendingRequests.Spec spec) throws IOException {
    return SigningOperation.of(api.submitter(requests(), clock), spec);
  }

  /**
   * Reports an accepted request's progress until it ends or the wait is over. Nothing is verified.
   */
  public Answer follow(RequestView accepted, Duration wait) throws InterruptedException {
    return api.submitter(requests(), clock)
        .follow(Answer.of(Json.write(accepted)), wait, requestProgress());
  }

  public PendingRequests requests() {
    return keys.requests().asking(() -> access().takesSubjects());
  }

  @Override
  public String requestId(String typed) throws InterruptedException {
    return RequestIds.resolve(typed, api);
  }

  @Override
  public Path folder() {
    return config.folder();
  }

  @Override
  public EvidenceFetcher evidenceFetcher() {
    return evidenceFetcher;
  }

  @Override
  public byte[] evidence(String id) throws InterruptedException {
    return api.evidence(id);
  }

  @Override
  public void close() {
    keys.close();
  }
}
