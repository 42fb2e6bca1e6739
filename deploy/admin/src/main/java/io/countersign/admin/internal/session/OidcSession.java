package io.countersign.admin.internal.session;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.client.ClientException;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.client.internal.Coordinators;
import io.countersign.client.internal.OidcIssuer;
import io.countersign.client.internal.Patience;
import io.countersign.client.internal.RingAccess;
import io.countersign.deploy.client.internal.CoordinatorAddresses;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.oidc.IdToken;
import io.countersign.protocol.evidence.internal.oidc.JobCredential;
import io.countersign.protocol.internal.record.TrustAnchor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The session of a CI job, which has only a connection file and an OIDC token. */
public record OidcSession(RingAccess access, Listener listener, EvidenceFetcher evidenceFetcher)
    implements SigningSession {
  public OidcSession(RingAccess access, Listener listener) {
    this(access, listener, new EvidenceFetcher());
  }

  private static final int NOT_FOUND = 404;
  private static final int ID_BYTES = 32;

  /** A job has no directory of its own, and keeps pending requests in the working directory. */
  private static final Path FOLDER = Path.of("");

  /** Picks the session's requester among those that accept the token. */
  private interface Choice {
    OidcSession among(Ring ring, CiJob job) throws InterruptedException;
  }

  /**
   * Verifies the ring's records, and acts as the first requester that accepts the token and may use
   * the key that {@code choice} picks from them.
   *
   * @param tokenFile absent to fetch the token from the CI system that the environment names
   */
  public static OidcSession ofChosenKey(
      Path connection,
      Optional<Path> tokenFile,
      Map<String, String> environment,
      Function<Ring, String> choice,
      Listener listener,
      Patience patience)
      throws IOException, InterruptedException {
    ConnectionFile file = ConnectionFile.read(connection);
    return open(
        file,
        tokenFile,
        environment,
        patience,
        (ring, job) -> {
          String key = choice.apply(ring);
          String none = "no OIDC requester may use key '" + Name.printable(key) + "'";
          String first = requesters(ring, job, one -> one.keys().contains(key), none).get(0);
          return as(first, file, ring, job, listener);
        });
  }

  /**
   * As {@link #ofChosenKey}, for a requester that may use all of these keys. A key that the ring
   * lacks is left for the caller to report.
   */
  public static OidcSession ofKeys(
      Path connection,
      Optional<Path> tokenFile,
      Map<String, String> environment,
      Collection<String> keys,
      Listener listener,
      Patience patience)
      throws IOException, InterruptedException {
    ConnectionFile file = ConnectionFile.read(connection);
    return open(
        file,
        tokenFile,
        environment,
        patience,
        (ring, job) -> {
          List<String> known = keys.stream().filter(key -> ring.key(key).isPresent()).toList();
          String none = "no OIDC requester may use all of the keys " + String.join(", ", known);
          String first = requesters(ring, job, one -> one.keys().containsAll(known), none).get(0);
          return as(first, file, ring, job, listener);
        });
  }

  /**
   * As {@link #ofChosenKey}, for the requester under which this pipeline run has made a request.
   */
  public static OidcSession ofRequest(
      Path connection,
      Optional<Path> tokenFile,
      Map<String, String> environment,
      String id,
      Listener listener,
      Patience patience)
      throws IOException, InterruptedException {
    if (!Hex.spells(id, ID_BYTES)) {
      throw new AdminException(
          Reason.LOCAL, "a CI job must give all 64 digits of the request's id");
    }
    ConnectionFile file = ConnectionFile.read(connection);
    return open(
        file,
        tokenFile,
        environment,
        patience,
        (ring, job) -> {
          for (String requester :
              requesters(ring, job, any -> true, "there is no OIDC requester")) {
            OidcSession session = as(requester, file, ring, job, listener);
            if (session.has(id)) {
              return session;
            }
          }
          throw new AdminException(
              Reason.REMOTE,
              "this pipeline run has no request "
                  + id
                  + ": check the id, and re-run a job of the run that asked");
        });
  }

  private boolean has(String id) throws InterruptedException {
    try {
      var _ = access.submitter().await(id, Duration.ZERO);
      return true;
    } catch (ClientException e) {
      if (e.status() != NOT_FOUND) {
        throw e;
      }
      return false;
    }
  }

  private static OidcSession open(
      ConnectionFile file,
      Optional<Path> tokenFile,
      Map<String, String> environment,
      Patience patience,
      Choice choice)
      throws IOException, InterruptedException {
    CiJob.Tokens plain =
        own -> OidcIssuer.token(environment, JobCredential.audience(file.genesis()));
    CiJob.Tokens bound =
        own -> OidcIssuer.token(environment, JobCredential.audience(file.genesis(), own));
    List<CiJob.Tokens> ways =
        tokenFile.isPresent() ? List.of(tokensIn(tokenFile.get())) : List.of(plain, bound);
    // Only a token opens the records, which say what audience the requester demands.
    RuntimeException failure = null;
    JobLinks links = new JobLinks(file, patience);
    for (CiJob.Tokens tokens : ways) {
      try {
        return open(file, links, tokens, choice);
      } catch (AdminException | ClientException e) {
        if (!isRefusal(e)) {
          throw e;
        }
        if (failure == null || String.valueOf(failure.getMessage()).startsWith("oidc:audience")) {
          failure = e;
        }
      }
    }
    String refusal = String.valueOf(Objects.requireNonNull(failure).getMessage());
    if (tokenFile.isPresent() && refusal.contains(JobCredential.audience(file.genesis()) + ":")) {
      throw new AdminException(
          Reason.REFUSED,
          "oidc:audience: the requester takes only tokens that name the job's key, which one from a file cannot: have an administrator repeat 'countersign member add-requester' with --no-oidc-bind-key");
    }
    throw failure;
  }

  /** A file may be given a new token. A pipe can be read only once. */
  private static CiJob.Tokens tokensIn(Path file) throws IOException {
    String first = readToken(file);
    return own -> Files.isRegularFile(file) && !file.startsWith("/dev") ? readToken(file) : first;
  }

  private static boolean isRefusal(RuntimeException e) {
    return (e instanceof AdminException local && local.reason() == Reason.REFUSED)
        || (e instanceof ClientException remote && remote.code().equals("refused"));
  }

  private static OidcSession as(
      String requester, ConnectionFile file, Ring ring, CiJob job, Listener listener) {
    CoordinatorAddresses.warningAbout(file, ring).ifPresent(listener::progress);
    RingAccess access =
        new RingAccess(
            FOLDER,
            requester,
            CoordinatorAddresses.of(ring, file).byName(),
            ring,
            (name, address) -> job.connect(ring, name, address, requester),
            job,
            job.key());
    access.coordinators().waitBy(job.patience());
    return new OidcSession(access, listener);
  }

  private static OidcSession open(
      ConnectionFile file, JobLinks links, CiJob.Tokens tokens, Choice choice)
      throws IOException, InterruptedException {
    IdentitySigner identity = temporaryKey();
    boolean opened = false;
    try {
      CiJob job = new CiJob(links, tokens, identity);
      OidcSession session = choice.among(fetchRing(file, job), job);
      opened = true;
      return session;
    } catch (EvidenceException e) {
      throw new AdminException(
          e.check().equals("oidc:token") ? Reason.LOCAL : Reason.REFUSED,
          String.valueOf(e.getMessage()));
    } finally {
      if (!opened) {
        identity.close();
      }
    }
  }

  static String readToken(Path file) throws IOException {
    return TextFile.line(file, 4 * IdToken.MAX_CHARS);
  }

  private static IdentitySigner temporaryKey() {
    try (P256KeyPair pair = P256Keys.generate()) {
      byte[] pem = pair.pkcs8Pem();
      try {
        return IdentitySigner.fromPem(pem);
      } finally {
        Arrays.fill(pem, (byte) 0);
      }
    }
  }

  private static Ring fetchRing(ConnectionFile file, CiJob job) throws InterruptedException {
    Coordinators api = job.recordSources();
    Ring ring = TrustAnchor.of(file.genesis()).verify(List.of(record(api, 0)));
    boolean pinned = false;
    try {
      while (true) {
        pinned |= ring.hash().equals(file.hash());
        ring.take(ring.next(record(api, ring.sequence() + 1)));
      }
    } catch (ClientException e) {
      if (e.status() != NOT_FOUND) {
        throw e;
      }
    }
    if (!pinned) {
      throw new AdminException(
          Reason.REFUSED,
          "the coordinator lacks record "
              + file.sequence()
              + " of the connection file: tell an administrator");
    }
    file.interim().ifPresent(ring::accept);
    return ring;
  }

  private static String record(Coordinators api, long sequence) throws InterruptedException {
    return CoordinatorConnection.RecordBody.of(api.get("/v1/records/" + sequence, Duration.ZERO))
        .record();
  }

  /** Returns the wanted requesters that accept the token, and at least one. */
  private static List<String> requesters(
      Ring ring, CiJob job, Predicate<AccessPolicy.Requester> wanted, String none) {
    EvidenceException failure =
        new EvidenceException("request:rights", none + ": see 'countersign member list'");
    List<String> accepting = new ArrayList<>();
    for (AccessPolicy.Requester one : ring.policy().requesters()) {
      OidcIdentity identity = one.oidc();
      if (identity != null && wanted.test(one) && !ring.revokes(one.name())) {
        try {
          job.token()
              .verify(
                  identity,
                  JobCredential.audience(identity, ring.genesis(), job.key().publicKey()),
                  Instant.now());
          accepting.add(one.name());
        } catch (EvidenceException e) {
          failure = e;
        }
      }
    }
    if (accepting.isEmpty()) {
      throw failure;
    }
    return accepting;
  }

  @Override
  public Ring ring() {
    return access.ring();
  }

  @Override
  public Path folder() {
    return FOLDER;
  }

  @Override
  public byte[] evidence(String id) throws InterruptedException {
    return access.coordinators().get("/v1/requests/" + id + "/evidence", Duration.ZERO);
  }

  @Override
  public void close() {
    access.close();
  }

  @Override
  public String requestId(String typed) {
    return RequestIds.digits(typed);
  }
}
