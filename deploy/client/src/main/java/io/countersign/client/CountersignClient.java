package io.countersign.client;

import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.Grants;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.PreparedRequest;
import io.countersign.client.internal.Refusals;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.SigningOperation;
import io.countersign.client.internal.StagedFile;
import io.countersign.client.internal.cms.TimestampRetries;
import io.countersign.client.internal.formats.FormatSigner;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.client.internal.formats.RawSubject;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.policy.RequestAdvice;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A requester's connection to a ring. It trusts only the configuration record that {@code
 * client.conf} pins, and verifies each signature before returning it. Safe for concurrent use.
 * Calls throw {@link ClientException} if no coordinator is reachable or the ring rejects them.
 *
 * <pre>{@code
 * try (CountersignClient client = CountersignClient.open(Path.of("client.conf"))) {
 *   SigningResult result = client.sign("main", Path.of("app.tar"), Duration.ofMinutes(2));
 *   if (result.signature().isPresent()) {
 *     Files.write(Path.of("app.tar.sig"), result.signature().get().toByteArray());
 *   } else {
 *     // Unless the request has ended, the same call resumes it with its approvals.
 *     System.err.println(result.status());
 *   }
 * }
 * }</pre>
 */
public final class CountersignClient implements AutoCloseable {
  private final RingAccess access;

  private CountersignClient(RingAccess access) {
    this.access = access;
  }

  /**
   * Loads a requester's {@code client.conf} and keys. It does not connect yet.
   *
   * @throws IOException naming the file that cannot be used, and why
   */
  public static CountersignClient open(Path clientConf) throws IOException {
    return new CountersignClient(RingAccess.open(clientConf));
  }

  /** Returns the ring's RSA keys, without the admin key and deleted ones. */
  public List<RingKey> keys() throws IOException, InterruptedException {
    access.refresh();
    return access.ring().keys().stream()
        .filter(key -> !key.deleted() && !key.name().equals(RingRecord.SWA))
        .filter(key -> KeyType.of(key) == KeyType.RSA)
        .map(key ->
            new RingKey(
                key.name(),
                key.publicKey(),
                key.record().purposes().names(),
                access.ring().added(key)))
        .toList();
  }

  /**
   * Returns a public key from the ring's verified configuration.
   *
   * @throws IllegalArgumentException if the ring has no such key
   */
  public RSAPublicKey publicKey(String key) throws IOException, InterruptedException {
    access.refresh();
    return access.keySet(key).publicKey();
  }

  /** As {@link #publicKey}, for an RSA or an Ed25519 key. */
  public PublicKey verificationKey(String key) throws IOException, InterruptedException {
    access.refresh();
    return access.keySet(key).verificationKey();
  }

  /**
   * Asks for a signature of a file, with PKCS#1 v1.5 and SHA-256 or with Ed25519; see the other
   * overload.
   */
  public SigningResult sign(String key, Path file, Duration wait)
      throws IOException, InterruptedException {
    try (InputStream document = Files.newInputStream(file)) {
      return sign(
          key, String.valueOf(file.getFileName()), document, typeOf(key).defaultAlgorithm(), wait);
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
    var _ = typeOf(key); // An unknown key fails before the document is read.
    DocumentDigests read =
        DocumentDigests.read(withinLimit(key, document), RawSubject.hashes(algorithm));
    return access.refreshAndSign(
        key,
        () -> toBeSigned(key, name, algorithm, read),
        SigningOptions.DEFAULT,
        wait,
        seen -> {});
  }

  /** Returns the document, and refuses one that is too large for the key without reading it all. */
  private InputStream withinLimit(String key, InputStream document)
      throws IOException, InterruptedException {
    OptionalInt limit = RequestAdvice.sizeLimit(access.keySet(key).record());
    if (limit.isEmpty()) {
      return document;
    }
    byte[] head = document.readNBytes(limit.getAsInt() + 1);
    if (head.length > limit.getAsInt()) {
      access.refresh(); // A newer record may have raised the limit.
      if (RequestAdvice.sizeLimit(access.keySet(key).record()).equals(limit)) {
        throw Refusals.of(RequestAdvice.tooLarge(access.keySet(key).record()));
      }
    }
    PushbackInputStream whole = new PushbackInputStream(document, head.length + 1);
    whole.unread(head);
    return whole;
  }

  /** A key keeps its type, so only an unknown key needs newer records. */
  private KeyType typeOf(String key) throws IOException, InterruptedException {
    if (access.ring().key(key).isEmpty()) {
      access.refresh();
    }
    return KeyType.of(access.keySet(key));
  }

  private ToBeSigned toBeSigned(
      String key, String name, SignatureAlgorithm algorithm, DocumentDigests read) {
    String purpose = RequestAdvice.purposeFor(access.keySet(key).record(), read.content());
    ToBeSigned bytes =
        new ToBeSigned(
            name,
            purpose,
            algorithm,
            read.size(),
            read.under(algorithm.hashAlgorithm()),
            read.content());
    Optional<FileSubject> subject = RawSubject.of(name, algorithm, read.size(), read.digests());
    return subject.map(bytes::withSubject).orElse(bytes);
  }

  /**
   * Asks for a signature with an explicit purpose and options, and waits as the other overloads.
   */
  public SigningResult sign(
      String key, ToBeSigned toBeSigned, SigningOptions options, Duration wait)
      throws IOException, InterruptedException {
    return access.refreshAndSign(key, () -> toBeSigned, options, wait, seen -> {});
  }

  /**
   * Signs a file in a standard format, and writes the result to a new file. If the wait ends first,
   * the request is kept in {@code OUTPUT.pending}. The same call resumes it, on any machine of this
   * requester that has that file.
   *
   * @return the request's state; the output exists if the result holds a signature
   * @throws FormatException if the format rejects the input, it changed since the first call, or
   *     the key or its certificate has expired or is revoked
   * @throws FileAlreadyExistsException if the output exists
   */
  public SigningResult signAs(
      FileFormat format, String key, Path input, Path output, SigningOptions options, Duration wait)
      throws IOException, InterruptedException {
    if (Files.exists(output, LinkOption.NOFOLLOW_LINKS)) {
      throw new FileAlreadyExistsException(output.toString());
    }
    access.refresh();
    FormatSigner signer = new FormatSigner(access, key, format, InstantSource.system());
    FormatSigning signing = signer.signing(input);
    signer.requireBeforeAsking(warning -> {});
    TimestampRetries retries = new TimestampRetries(Deadline.after(wait), line -> {});
    PreparedRequest pending =
        PreparedRequest.open(
            access,
            key,
            Optional.of(Path.of(output + PendingFile.SUFFIX)),
            signing::subject,
            options.note(),
            time -> {
              Prepared first = signing.prepare(time);
              retries.trial(() ->
                  signing.rehearse(
                      output.toAbsolutePath().resolveSibling(""), /* authority= */ true));
              return List.of(first);
            },
            items -> access.request(key, items.get(0), options));
    return new SigningOperation(pending, pending.submission(access, options.grant()))
        .run(
            wait,
            seen -> {},
            signed -> {
              signer.requireBeforeWriting();
              retries.run(() -> {
                try (StagedFile staged = StagedFile.beside(output)) {
                  signing.attach(pending.items().get(0), signed.signatures(), staged.path());
                  staged.executableLike(signing.original());
                  staged.create();
                }
              });
            })
        .result();
  }

  /**
   * Submits a request and returns at once. While the request is open, the same call returns it
   * again.
   */
  public RequestStatus submit(String key, ToBeSigned toBeSigned, SigningOptions options)
      throws IOException, InterruptedException {
    return sign(key, toBeSigned, options, Duration.ZERO).status();
  }

  /** Returns the state of a request as soon as it has ended, or when the wait is over. */
  public RequestStatus await(String id, Duration wait) throws InterruptedException {
    return access.submitter().await(id, wait).status();
  }

  /**
   * Returns the state of a request, and its verified signature if it is signed. Any process of the
   * same requester may call this.
   *
   * @throws ClientException with code {@code bad-signature} if it is not a signature of {@code
   *     toBeSigned} under the key
   */
  public SigningResult fetch(String id, String key, ToBeSigned toBeSigned)
      throws IOException, InterruptedException {
    PublicKey publicKey = verificationKey(key);
    return access.submitter().await(id, Duration.ZERO).verified(publicKey, toBeSigned);
  }

  /** Returns the current state of a request. */
  public RequestStatus status(String id) throws InterruptedException {
    return await(id, Duration.ZERO);
  }

  /** Cancels a pending request, and returns its state. A batch or grant ends at the devices too. */
  public RequestStatus cancel(String id) throws InterruptedException {
    return Grants.cancel(access, id).status();
  }

  /** Erases the identity key from memory. */
  @Override
  public void close() {
    access.close();
  }
}
