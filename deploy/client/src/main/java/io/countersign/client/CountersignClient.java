package io.countersign.client;

import io.countersign.client.internal.ClientSettings;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.client.internal.Coordinators;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.RequestPoller;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.deploy.tls.TlsException;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A requester's connection to a ring. It trusts only the configuration record that {@code
 * client.conf} pins, and verifies each signature before returning it. Safe for concurrent use.
 * Calls throw {@link ClientException} if no coordinator is reachable or the ring rejects them.
 */
public final class CountersignClient implements AutoCloseable {
  private static final Duration VALIDITY = Duration.ofDays(1);
  private static final int NOT_FOUND = 404;

  private final Clock clock = Clock.systemUTC();
  private final Ring ring;
  private final RecordFiles records;
  private final IdentitySigner identity;
  private final Coordinators coordinators;
  private final PendingRequests pending;

  private CountersignClient(ClientSettings settings) throws IOException {
    ring =
        Ring.pinned(
            TextFile.line(settings.firstRecord(), Jws.MAX_CHARS), settings.firstRecordHash());
    records = new RecordFiles(settings.firstRecord());
    records.apply(ring, next -> {});
    TlsKeys tls = TlsKeys.read(settings.keystore(), settings.passphraseFile());
    List<CoordinatorConnection> connections = new ArrayList<>();
    for (Map.Entry<String, String> api : settings.coordinators().entrySet()) {
      connections.add(
          new CoordinatorConnection(api.getKey(), api.getValue(), ring, tls, records, clock));
    }
    coordinators = new Coordinators(connections);
    byte[] pem = SecretFile.read(settings.identityKey());
    try {
      identity = IdentitySigner.fromPem(pem);
    } finally {
      Arrays.fill(pem, (byte) 0);
    }
    pending =
        new PendingRequests(
            settings.directory().resolve("requests"), ring, settings.requester(), identity, clock);
  }

  /**
   * Loads a requester's {@code client.conf} and keys. It does not connect yet.
   *
   * @throws IOException naming the file that cannot be used, and why
   */
  public static CountersignClient open(Path clientConf) throws IOException {
    try {
      return new CountersignClient(ClientSettings.read(clientConf));
    } catch (EvidenceException | CheckFailed | TlsException | IllegalArgumentException e) {
      throw new IOException("cannot use " + clientConf + ": " + e.getMessage(), e);
    }
  }

  /**
   * Returns a public key from the ring's verified configuration.
   *
   * @throws IllegalArgumentException if the ring has no such key
   */
  public RSAPublicKey publicKey(String key) throws IOException, InterruptedException {
    return key(key).publicKey();
  }

  /** Asks for a PKCS#1 v1.5 signature of a file with SHA-256; see the other overload. */
  public SigningResult sign(String key, Path file, Duration wait)
      throws IOException, InterruptedException {
    try (InputStream document = Files.newInputStream(file)) {
      return sign(
          key,
          String.valueOf(file.getFileName()),
          document,
          SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
          wait);
    }
  }

  /**
   * Asks for a signature and waits for it. If the wait ends first, the request stays open for a
   * day, and the same call resumes it with its approvals, in another process too.
   *
   * @param name the document's name, which approvers see
   * @throws IllegalArgumentException if the ring has no such key
   * @throws ClientException with code {@code bad-signature} if the answer does not verify
   */
  public SigningResult sign(
      String key, String name, InputStream document, SignatureAlgorithm algorithm, Duration wait)
      throws IOException, InterruptedException {
    Ring.KeySet keySet = key(key);
    DocumentDigests read = DocumentDigests.read(document, List.of(algorithm.hashAlgorithm()));
    Octets digest = read.digests().values().iterator().next();
    String purpose = SigningRule.purposeFor(keySet.record(), read.content());
    PendingRequests.Spec spec =
        new PendingRequests.Spec(
            name,
            read.size(),
            digest,
            read.content(),
            keySet,
            algorithm,
            "parallel",
            VALIDITY,
            purpose);
    Answer answer =
        new RequestPoller<>(new Calls(coordinators), clock, seen -> {})
            .run(pending.of(spec), read.content(), wait);
    Optional<Octets> signature = Optional.empty();
    if (answer.status().state().equals("signed")) {
      signature = Optional.of(verified(spec, answer));
    }
    if (answer.status().hasEnded()) {
      pending.forget(spec);
    }
    return new SigningResult(answer.status(), signature);
  }

  /** Returns the current state of a request. */
  public RequestStatus status(String id) throws InterruptedException {
    return Answer.of(coordinators.get(path(id), Duration.ZERO)).status();
  }

  /** Cancels a pending request, and returns its state. */
  public RequestStatus cancel(String id) throws InterruptedException {
    return Answer.of(coordinators.post(path(id) + "/cancel", Duration.ZERO, Map.of())).status();
  }

  /** Erases the identity key from memory. */
  @Override
  public void close() {
    identity.close();
  }

  /** Applies newer configuration records, which may have added, changed or deleted a key. */
  private void refresh() throws IOException, InterruptedException {
    try {
      records.apply(ring, stored -> {});
      while (true) {
        long wanted = ring.sequence() + 1;
        byte[] answer = coordinators.get("/v1/records/" + wanted, Duration.ZERO);
        records.add(ring, wanted, CoordinatorConnection.RecordBody.of(answer).record());
      }
    } catch (ClientException e) {
      // 404: there is no newer record. Without a coordinator, the local records have to do.
      if (e.status() != NOT_FOUND && !e.transientFailure()) {
        throw e;
      }
    } catch (EvidenceException e) {
      throw new IOException("a configuration record is not valid: " + e.getMessage(), e);
    }
  }

  private Ring.KeySet key(String name) throws IOException, InterruptedException {
    refresh();
    return ring.key(name)
        .filter(key -> !key.deleted())
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "ring "
                        + ring.name()
                        + " has no key '"
                        + name
                        + "': see countersign key list"));
  }

  private static Octets verified(PendingRequests.Spec spec, Answer answer) {
    Octets signature;
    try {
      signature = Octets.of(Base64.getDecoder().decode(answer.signature()));
    } catch (IllegalArgumentException notBase64) {
      signature = Octets.EMPTY;
    }
    if (!spec.isSignedBy(signature)) {
      throw new ClientException(
          "bad-signature",
          200,
          "the coordinator returned a signature that does not verify: check its audit log");
    }
    return signature;
  }

  private static String path(String id) {
    if (!id.matches("[0-9a-f]{64}")) {
      throw new IllegalArgumentException("a request id has 64 lower-case hexadecimal digits");
    }
    return "/v1/requests/" + id;
  }

  /** The coordinator's description of a request; the signature is unverified Base64. */
  private record Answer(
      String id,
      String state,
      String missing,
      String reason,
      boolean canSucceed,
      String signature) {
    static Answer of(byte[] json) {
      return Json.readIgnoringUnknown("api", json, Answer.class);
    }

    RequestStatus status() {
      return new RequestStatus(id, state, missing, reason, canSucceed);
    }
  }

  private record Calls(Coordinators coordinators) implements RequestPoller.Api<Answer> {
    @Override
    public Answer submit(String signedRequest, @Nullable Octets content, Duration wait)
        throws InterruptedException {
      return Answer.of(coordinators.submit(signedRequest, content, List.of(), wait));
    }

    @Override
    public Answer refresh(Answer answer, Duration wait) throws InterruptedException {
      return Answer.of(coordinators.get(path(answer.id()), wait));
    }

    @Override
    public boolean hasEnded(Answer answer) {
      return answer.status().hasEnded();
    }

    @Override
    public boolean isTransient(RuntimeException failure) {
      return failure instanceof ClientException e && e.transientFailure();
    }
  }
}
