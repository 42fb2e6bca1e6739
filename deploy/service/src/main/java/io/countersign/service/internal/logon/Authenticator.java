package io.countersign.service.internal.logon;

import io.countersign.deploy.tls.TlsException;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.Workload;
import java.io.IOException;
import java.nio.CharBuffer;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns credentials into a caller. It needs no key, so it works while the service is sealed. Its
 * methods block, and throw {@link ServiceException}. Thread-safe.
 *
 * <p>The names of users and groups are folded to lower case, because directories ignore case and a
 * policy does not.
 */
public final class Authenticator {
  static final int PASSWORD_MAX = 1024;
  static final String RING = "ring:";

  private static final Logger LOG = LoggerFactory.getLogger(Authenticator.class);
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");

  /** Logons that may run or wait in one module, so that a slow one cannot take every thread. */
  private static final int PER_MODULE = 8;

  private final LogonConfig config;
  private final CriticalSettings settings;
  private final Optional<PasswordModule> local;
  private final Function<X509Certificate, Optional<String>> requesters;
  private final Clock clock;
  private final FetchedKeys issuers;
  private final Throttle throttle = new Throttle();
  private final Map<String, Semaphore> places = new ConcurrentHashMap<>();

  /**
   * @param requesters names the unrevoked requester for whom the current record pins a certificate
   */
  public Authenticator(
      CriticalSettings settings,
      Function<X509Certificate, Optional<String>> requesters,
      Clock clock) {
    this.issuers = new FetchedKeys(clock);
    this.settings = settings;
    this.config = settings.logon();
    this.local = config.usersFile().map(file -> new LocalModule(file, settings::requireUser));
    this.requesters = requesters;
    this.clock = clock;
  }

  public CriticalSettings settings() {
    return settings;
  }

  public FetchedKeys issuers() {
    return issuers;
  }

  /** Checks a password with the one module that the name's prefix selects. */
  public Caller byPassword(Peer peer, String name, char[] password) {
    String[] parts = name.split(":", 2);
    String folded = parts.length == 2 && NAME.matcher(parts[1]).matches() ? fold(name) : "";
    String prefix = fold(parts[0]);
    Optional<PasswordModule> module = folded.isEmpty() ? Optional.empty() : module(prefix);
    String counted = module.isPresent() ? folded : "?";
    requireBudget(peer, counted);
    Optional<Set<String>> groups =
        module
            .filter(_ -> isPassword(password))
            .flatMap(found -> check(prefix, found, fold(parts[1]), password));
    if (groups.isEmpty()) {
      throttle.failed(peer.address(), counted, clock.instant());
      throw Failures.wrongPassword();
    }
    return caller(prefix, parts[1], groups.get());
  }

  /** Refuses a module that is not approved, before its server sees a password. */
  private Optional<PasswordModule> module(String prefix) {
    Optional<PasswordModule> remote = config.module(prefix);
    if (remote.isPresent()) {
      settings.requireModule(prefix);
    }
    return prefix.equals("local") ? local : remote;
  }

  private void requireBudget(Peer peer, String name) {
    Duration delay = throttle.delay(peer.address(), name, clock.instant());
    if (!delay.isZero()) {
      throw Failures.throttled(delay);
    }
  }

  private Caller byIdToken(Peer peer, Credentials given, Map<String, Workload> workloads) {
    String counted = isName(given.name().substring(Workload.PREFIX.length())) ? given.name() : "?";
    String failed = Failures.UNSIGNED;
    try {
      WorkloadToken token = new WorkloadToken(given.secret());
      Workload workload = workloads.get(given.name());
      if (workload != null && token.namesIssuerOf(workload) && isSigned(token, workload)) {
        token.requireFor(workload, clock.instant());
        return Caller.named(given.name());
      }
    } catch (WorkloadToken.Rejected e) {
      failed = Causes.of(e);
    }
    // A signature cannot be guessed, so the failures of others never delay a valid token.
    requireBudget(peer, counted);
    throttle.failed(peer.address(), counted, clock.instant());
    throw Failures.wrongIdToken(failed);
  }

  private boolean isSigned(WorkloadToken token, Workload workload) {
    return workload.fetchesKeys()
        ? issuers.verify(workload.identity().issuer(), token)
        : token.isSignedByPinnedKeyOf(workload);
  }

  /** Accepts a requester's pinned certificate, or else one of a configured CA. */
  public Caller byCertificate(Peer peer) {
    Optional<Caller> requester = requester(peer);
    if (requester.isPresent()) {
      return requester.get();
    }
    if (peer.chain().isEmpty() || config.certificates().isEmpty()) {
      throw Failures.wrongCertificate();
    }
    settings.requireModule("cert");
    try {
      return config
          .certificates()
          .get()
          .check(peer.chain(), clock.instant())
          .filter(subject -> NAME.matcher(subject.user()).matches())
          .map(subject -> caller("cert", subject.user(), subject.groups()))
          .orElseThrow(Failures::wrongCertificate);
    } catch (IOException e) {
      throw broken("cert", e);
    }
  }

  Caller authenticate(Peer peer, Credentials credentials, Map<String, Workload> workloads) {
    if (credentials.isWorkload()) {
      return byIdToken(peer, credentials, workloads);
    }
    if (credentials.equals(Credentials.CERTIFICATE)) {
      return byCertificate(peer);
    }
    char[] password = credentials.secret().toCharArray();
    try {
      return byPassword(peer, credentials.name(), password);
    } finally {
      Arrays.fill(password, '\0');
    }
  }

  Optional<Caller> requester(Peer peer) {
    return peer.chain().stream().findFirst().flatMap(requesters).map(n -> Caller.named(RING + n));
  }

  /** Returns true for a name without prefix in its folded form. */
  static boolean isName(String name) {
    return NAME.matcher(name).matches() && name.equals(fold(name));
  }

  /**
   * An LDAP bind with an empty password succeeds as anonymous (RFC 4513, section 5.1.2), and some
   * servers cut a password at a NUL.
   */
  private static boolean isPassword(char[] password) {
    return password.length > 0
        && password.length <= PASSWORD_MAX
        && CharBuffer.wrap(password)
            .codePoints()
            .noneMatch(point -> point == 0 || Character.getType(point) == Character.SURROGATE);
  }

  private Optional<Set<String>> check(
      String prefix, PasswordModule module, String user, char[] password) {
    Semaphore free = places.computeIfAbsent(prefix, _ -> new Semaphore(PER_MODULE));
    if (!free.tryAcquire()) {
      throw Failures.unavailable("too many logons are in progress");
    }
    try {
      return module.check(user, password);
    } catch (IOException | TlsException e) {
      throw broken(prefix, e);
    } finally {
      free.release();
    }
  }

  private static ServiceException broken(String prefix, Exception cause) {
    LOG.warn("logon module {} failed: {}", prefix, cause.getMessage());
    return Failures.brokenModule(prefix);
  }

  /** Leaves out the groups that are not valid names. */
  private static Caller caller(String prefix, String user, Set<String> groups) {
    return new Caller(
        prefix + ":" + fold(user),
        groups.stream()
            .filter(group -> NAME.matcher(group).matches())
            .map(group -> prefix + ":" + fold(group))
            .collect(Collectors.toSet()),
        1);
  }

  private static String fold(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
