package io.countersign.admin.internal.session;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.SigningOperation;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.policy.SigningRule;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A requester's open keys and connection to the coordinator. {@link #close()} erases the identity
 * key.
 */
public final class Session implements AutoCloseable {
  private final ClientConfig config;
  private final NodeKeys keys;
  private final ApiClient api;
  private final Clock clock;
  private final Listener listener;
  private @Nullable RingAccess access;

  private Session(ClientConfig config, NodeKeys keys, Clock clock, Listener listener) {
    this.listener = listener;
    this.config = config;
    this.keys = keys;
    this.clock = clock;
    this.api = new ApiClient(config, keys, clock);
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

  public ClientConfig config() {
    return config;
  }

  public Listener listener() {
    return listener;
  }

  public ApiClient api() {
    return api;
  }

  public Ring ring() {
    return keys.ring();
  }

  public NodeKeys keys() {
    return keys;
  }

  /** Returns a new connection that uses the TLS keys of the current configuration record. */
  public ApiClient newConnection() {
    return new ApiClient(config, keys, clock);
  }

  /** Opens a session whose configuration records are current. */
  public static Session current(RingFolder folder, Listener listener) throws InterruptedException {
    Session session = open(folder, listener);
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
  public RingAccess access() {
    if (access == null) {
      Map<String, String> addresses = new LinkedHashMap<>();
      config.coordinators().forEach(one -> addresses.put(one.name(), one.api().toString()));
      access =
          new RingAccess(
              config.folder(),
              config.requester(),
              addresses,
              keys.ring(),
              new RecordFiles(keys.records().file(0)),
              keys.tls(),
              keys.identity());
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

  /** Returns a new reporter of one request's progress to the listener. */
  public RequestProgress requestProgress() {
    return new RequestProgress(listener::progress);
  }

  public PendingRequests requests() {
    return new PendingRequests(
        config.folder().resolve("requests"),
        keys.ring(),
        config.requester(),
        keys.identity(),
        clock);
  }

  /**
   * Returns the ring's key with that name.
   *
   * @throws AdminException if there is none
   */
  public Ring.KeySet key(String name) {
    return ring()
        .key(name)
        .orElseThrow(
            () ->
                new AdminException(
                    Reason.LOCAL,
                    "ring "
                        + ring().name()
                        + " has no key '"
                        + name
                        + "'; it has "
                        + ring().keys().stream().map(Ring.KeySet::name).toList()));
  }

  /** As {@link #key}, for a key that is to sign. */
  public Ring.KeySet signingKey(String name) {
    Ring.KeySet key = key(name);
    if (key.record().unwraps()) {
      throw new AdminException(Reason.REFUSED, SigningRule.neverSigns(name));
    }
    return key;
  }

  @Override
  public void close() {
    keys.close();
  }
}
