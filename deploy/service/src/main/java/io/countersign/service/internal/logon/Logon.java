package io.countersign.service.internal.logon;

import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.LogonRules;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.storage.Storage;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Issues, verifies, renews and ends tokens while the service is unsealed. Its methods throw {@link
 * ServiceException}, and their callers write the audit entries. Thread-safe.
 */
public final class Logon implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Logon.class);
  private static final int CACHED_MAX = 4096;

  /** Covers differences between the nodes' clocks, and a renewal that races with a logoff. */
  private static final Duration MARGIN = Duration.ofMinutes(5);

  /** A token that passed every check that needs no clock, for this peer and policy. */
  private record Verified(Claims claims, Session session, Peer peer, long policy) {}

  private final Authenticator authenticator;
  private final String domain;
  private final String node;
  private final Supplier<Policy> policy;
  private final Clock clock;
  private final LogonTokens tokens;
  private final Logoffs logoffs;
  private final Proofs proofs = new Proofs();
  private final Map<String, Verified> verified = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer;

  /** Reads the stored logoffs, and starts a thread that follows them until {@link #close}. */
  public Logon(
      Authenticator authenticator,
      String domain,
      String node,
      Supplier<Policy> policy,
      KeyServer keys,
      Clock clock) {
    this.authenticator = authenticator;
    this.domain = domain;
    this.node = node;
    this.policy = policy;
    this.clock = clock;
    this.tokens = new LogonTokens(keys);
    Storage rows = keys.rows("logon");
    this.logoffs = new Logoffs(rows);
    logoffs.refresh(clock.instant());
    this.timer = Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("logoffs"));
    long seconds = rows.shared() ? 1 : 5;
    Future<?> _ = timer.scheduleWithFixedDelay(this::refresh, seconds, seconds, TimeUnit.SECONDS);
  }

  /** Starts a session. Blocks. */
  public Issued logon(Peer peer, Credentials credentials) {
    Caller caller = authenticator.authenticate(peer, credentials, policy.get().logon().workloads());
    return issue(caller, peer, credentials, Optional.empty());
  }

  /**
   * Issues the next token of a session, for the credentials and a token near its end. The old token
   * stays valid until it expires, for the calls that are under way. Blocks.
   */
  public Issued renew(String token, Peer peer, Credentials credentials) {
    Claims old = current(token, peer).claims();
    if (clock.instant().isBefore(old.renewAfter())) {
      throw Failures.notRenewable("the token is too new: renew it after " + old.renewAfter());
    }
    Caller caller = authenticator.authenticate(peer, credentials, policy.get().logon().workloads());
    if (!caller.name().equals(old.sub())) {
      throw Failures.invalidToken("the token is another caller's");
    }
    return issue(caller, peer, credentials, Optional.of(old));
  }

  /**
   * Checks the token of a call. For a token that was seen in the last seconds, this is two look-ups
   * in memory.
   *
   * @param proof the header {@code Countersign-Proof}
   */
  public Session verify(String token, Peer peer, @Nullable String proof) {
    Verified found = current(token, peer);
    if (found.claims().proofs()) {
      proofs.check(found.claims(), proof);
    }
    return found.session();
  }

  /** Ends all tokens of a session, and returns once that is stored. */
  public Session logoff(String token, Peer peer) {
    Verified found = current(token, peer);
    Claims claims = found.claims();
    logoffs.add(claims.sid(), clock.instant().plusSeconds(claims.longest()).plus(MARGIN));
    proofs.forget(claims);
    return found.session();
  }

  @Override
  public void close() {
    // No interrupt: it would close the file channels of the storage.
    timer.shutdown();
    verified.clear();
  }

  /** Also empties the cache, so that a requester's revocation takes effect. */
  void refresh() {
    verified.clear();
    proofs.sweep(clock.instant());
    try {
      logoffs.refresh(clock.instant());
    } catch (RuntimeException e) {
      LOG.warn("the logoffs cannot be read: {}", e.getMessage());
    }
  }

  private Issued issue(Caller caller, Peer peer, Credentials credentials, Optional<Claims> old) {
    Policy inForce = policy.get();
    LogonRules rules = inForce.logon();
    long now = clock.instant().getEpochSecond();
    long logon = old.map(Claims::logon).orElse(now);
    // A logoff is kept for this time, so no token of the session may live longer.
    long longest = old.map(Claims::longest).orElse(rules.tokenLifetime().toSeconds());
    long lifetime = Math.min(rules.tokenLifetime().toSeconds(), longest);
    long expires = Math.min(now + lifetime, logon + rules.sessionLifetime().toSeconds());
    if (credentials.equals(Credentials.CERTIFICATE)
        && !caller.name().startsWith(Authenticator.RING)) {
      expires = Math.min(expires, peer.chain().get(0).getNotAfter().toInstant().getEpochSecond());
    }
    if (credentials.isWorkload()) {
      expires = Math.min(expires, endOfIdToken(credentials));
    }
    if (old.isPresent() && expires < now + lifetime) {
      throw Failures.notRenewable("the session is near its end: log on again");
    }
    Claims claims =
        new Claims(
            old.map(Claims::sid).orElseGet(Logon::randomId),
            randomId(),
            node,
            domain,
            caller.name(),
            caller.groups().stream().sorted().toList(),
            caller.factors(),
            inForce.serial(),
            logon,
            now,
            expires,
            longest,
            peer.chain().isEmpty() ? addressOf(peer) : certificateOf(peer),
            rules.nonceRequired().contains(caller));
    String token = tokens.write(claims);
    if (token.length() > LogonTokens.LENGTH_MAX) {
      throw ServiceException.denied(
          "the caller has too many groups for a token: ask an operator to narrow the group-base");
    }
    String proofKey = claims.proofs() ? proofs.open(claims) : "";
    return new Issued(
        token, claims.session(), Instant.ofEpochSecond(now), claims.renewAfter(), proofKey);
  }

  private static long endOfIdToken(Credentials accepted) {
    try {
      return new WorkloadToken(accepted.secret()).expires();
    } catch (WorkloadToken.Rejected e) {
      throw new IllegalStateException("an accepted token does not parse", e);
    }
  }

  private Verified current(String token, Peer peer) {
    Policy inForce = policy.get();
    Verified found = verified.get(token);
    if (found == null || found.policy() != inForce.serial() || !found.peer().equals(peer)) {
      found = check(token, peer, inForce);
      if (verified.size() < CACHED_MAX) {
        verified.put(token, found);
      }
    }
    Instant now = clock.instant();
    if (!now.isBefore(found.session().expires())) {
      throw Failures.expiredToken();
    }
    if (logoffs.has(found.claims().sid(), now)) {
      throw Failures.invalidToken("the session was ended by a logoff");
    }
    return found;
  }

  private Verified check(String token, Peer peer, Policy inForce) {
    Claims claims =
        tokens
            .read(token, clock.instant())
            .filter(read -> read.aud().equals(domain))
            .orElseThrow(() -> Failures.invalidToken("the token is not one of this service"));
    if (!claims.bound().equals(addressOf(peer))
        && (peer.chain().isEmpty() || !claims.bound().equals(certificateOf(peer)))) {
      throw Failures.invalidToken("the token was issued to another address or certificate");
    }
    Session session = claims.session();
    if (claims.sub().startsWith(Authenticator.RING)
        && !authenticator.requester(peer).equals(Optional.of(session.caller()))) {
      throw Failures.invalidToken("the ring's record no longer lists this certificate");
    }
    if (!claims.proofs() && inForce.logon().nonceRequired().contains(session.caller())) {
      throw Failures.invalidToken("the policy now requires replay protection");
    }
    return new Verified(claims, session, peer, inForce.serial());
  }

  private static String addressOf(Peer peer) {
    return "ip:" + peer.address().getHostAddress().split("%", -1)[0];
  }

  private static String certificateOf(Peer peer) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(peer.chain().get(0).getEncoded());
      return "x5t:" + Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a certificate from TLS cannot be hashed", e);
    }
  }

  private static String randomId() {
    return UUID.randomUUID().toString();
  }
}
