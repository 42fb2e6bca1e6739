package io.countersign.admin.internal.session;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.client.ClientException;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.client.internal.Coordinators;
import io.countersign.client.internal.OidcIssuer;
import io.countersign.client.internal.RingAccess;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.deploy.tls.CardTls;
import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.TrustAnchor;
import io.countersign.protocol.evidence.internal.oidc.IdToken;
import io.countersign.protocol.evidence.internal.oidc.JobCall;
import io.countersign.protocol.evidence.internal.oidc.JobCredential;
import io.countersign.protocol.offline.EvidenceFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** The session of a CI job, which has only a connection file and an OIDC token. */
public record OidcSession(RingAccess access, Listener listener) implements SigningSession {
  private static final int NOT_FOUND = 404;

  /** A job has no directory of its own, and keeps pending requests in the working directory. */
  private static final Path FOLDER = Path.of("");

  private record Keys(List<String> moduli) {}

  /** Gets the token of a job that has this temporary key. */
  private interface Tokens {
    String of(IdentityPublicKey key) throws IOException, InterruptedException;
  }

  /** A job's temporary key with its credential. */
  private record Job(JobCredential credential, IdentitySigner key) {
    CoordinatorConnection connect(
        String coordinator, String address, SSLContext tls, String requester) {
      return new CoordinatorConnection(
          coordinator,
          address,
          tls,
          EvidenceFile.MAX_OCTETS,
          request -> {
            URI uri = request.uri();
            String target =
                uri.getRawPath() + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
            return new JobCall(
                    JobCall.VERSION,
                    coordinator,
                    requester,
                    request.method(),
                    target,
                    Instant.now().getEpochSecond())
                .sign(credential, key::sign);
          });
    }
  }

  /**
   * Verifies the ring's records, and acts as the first requester that accepts the token and may use
   * the key.
   *
   * @param tokenFile absent to fetch the token from the CI system that the environment names
   */
  public static OidcSession open(
      Path connection,
      Optional<Path> tokenFile,
      Map<String, String> environment,
      String key,
      Listener listener)
      throws IOException, InterruptedException {
    ConnectionFile file = ConnectionFile.read(connection);
    Tokens plain = own -> OidcIssuer.token(environment, JobCredential.audience(file.genesis()));
    Tokens bound =
        own -> OidcIssuer.token(environment, JobCredential.audience(file.genesis(), own));
    List<Tokens> ways =
        tokenFile.isPresent() ? List.of(own -> readToken(tokenFile.get())) : List.of(plain, bound);
    // Only a token opens the records, which say what audience the requester demands.
    RuntimeException failure = null;
    for (Tokens tokens : ways) {
      try {
        return open(file, tokens, key, listener);
      } catch (AdminException | ClientException e) {
        if (!isRefusal(e)) {
          throw e;
        }
        if (failure == null || String.valueOf(failure.getMessage()).startsWith("oidc:audience")) {
          failure = e;
        }
      }
    }
    throw Objects.requireNonNull(failure);
  }

  private static boolean isRefusal(RuntimeException e) {
    return (e instanceof AdminException local && local.reason() == Reason.REFUSED)
        || (e instanceof ClientException remote && remote.code().equals("refused"));
  }

  private static OidcSession open(ConnectionFile file, Tokens tokens, String key, Listener listener)
      throws IOException, InterruptedException {
    IdentitySigner identity = temporaryKey();
    boolean opened = false;
    try {
      IdToken token = IdToken.parse(tokens.of(identity.publicKey()).strip());
      token.claims().requireValidAt(Instant.now().getEpochSecond());
      Job job = new Job(JobCredential.create(token, moduli(file), identity.publicKey()), identity);
      Ring ring = fetchRing(file, job);
      String requester = requester(ring, token, identity.publicKey(), key);
      Map<String, String> addresses = new LinkedHashMap<>();
      file.coordinators().forEach(one -> addresses.put(one.name(), one.api().toString()));
      RingAccess access =
          new RingAccess(
              FOLDER,
              requester,
              addresses,
              ring,
              (name, address) ->
                  job.connect(
                      name, address, CardTls.pinnedBy(ring, name, Clock.systemUTC()), requester),
              job.credential(),
              identity);
      opened = true;
      return new OidcSession(access, listener);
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

  private static List<String> moduli(ConnectionFile file) throws InterruptedException {
    Coordinators anonymous =
        new Coordinators(
            file.coordinators().stream()
                .map(
                    one ->
                        new CoordinatorConnection(
                            one.name(), one.api().toString(), CardTls.pinnedTo(one.tlsKey())))
                .toList());
    try {
      return Json.readIgnoringUnknown(
              "api", anonymous.get("/v1/oidc-keys", Duration.ZERO), Keys.class)
          .moduli();
    } catch (ClientException e) {
      if (e.code().equals("not-a-requester")) {
        throw new AdminException(
            Reason.REFUSED,
            "this ring has no OIDC requester: add one with 'countersign member add-requester'");
      }
      throw e;
    }
  }

  private static Ring fetchRing(ConnectionFile file, Job job) throws InterruptedException {
    Coordinators api =
        new Coordinators(
            file.coordinators().stream()
                .map(
                    one ->
                        job.connect(
                            one.name(), one.api().toString(), CardTls.pinnedTo(one.tlsKey()), ""))
                .toList());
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
    return ring;
  }

  private static String record(Coordinators api, long sequence) throws InterruptedException {
    return CoordinatorConnection.RecordBody.of(api.get("/v1/records/" + sequence, Duration.ZERO))
        .record();
  }

  private static String requester(Ring ring, IdToken token, IdentityPublicKey own, String key) {
    EvidenceException failure =
        new EvidenceException(
            "request:rights",
            "no OIDC requester may use key '"
                + Name.printable(key)
                + "': see 'countersign member list'");
    for (AccessPolicy.Requester one : ring.policy().requesters()) {
      OidcIdentity identity = one.oidc();
      if (identity != null && one.keys().contains(key) && !ring.revokes(one.name())) {
        try {
          token.verify(
              identity, JobCredential.audience(identity, ring.genesis(), own), Instant.now());
          return one.name();
        } catch (EvidenceException e) {
          failure = e;
        }
      }
    }
    throw failure;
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
}
