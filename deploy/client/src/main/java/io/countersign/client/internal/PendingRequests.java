package io.countersign.client.internal;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seal;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.oidc.JobBinding;
import io.countersign.protocol.evidence.internal.oidc.JobCall;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.evidence.internal.request.MandateEnd;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SignatureVerifier;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates signing requests and stores the unfinished ones, so that asking again after a crash or a
 * lost answer repeats the same request and keeps its approvals (I6).
 */
public final class PendingRequests {
  /** A stored request is reused only if it stays valid for this long. */
  private static final Duration USABLE = Duration.ofMinutes(1);

  private static final int NONCE_BYTES = 16;
  private static final int NAME_MAX = 255;

  /** A file lock excludes other processes, but not other threads. */
  private static final Object IN_THIS_PROCESS = new Object();

  private final Path directory;
  private final Ring ring;
  private final String requester;
  private final Author author;
  private final @Nullable JobTokens job;
  private final Clock clock;
  private BooleanSupplier takesSubjects;
  private final SecureRandom random = new SecureRandom();

  /**
   * The parameters of a request.
   *
   * @param name the document's name, which approvers see
   * @param content the document, unless it is too large to send
   * @param note the requester's reason, or empty
   * @param loseKeys as in {@link SigningRequest}
   * @param subject left out of the request if the ring takes none
   */
  public record Spec(
      String name,
      long size,
      Octets digest,
      Optional<Octets> content,
      Ring.KeySet key,
      SignatureAlgorithm algorithm,
      String mode,
      Duration validity,
      String purpose,
      String note,
      String loseKeys,
      Optional<FileSubject> subject) {
    /** Creates the parameters of a request without a note. */
    public Spec(
        String name,
        long size,
        Octets digest,
        Optional<Octets> content,
        Ring.KeySet key,
        SignatureAlgorithm algorithm,
        String mode,
        Duration validity,
        String purpose) {
      this(
          name,
          size,
          digest,
          content,
          key,
          algorithm,
          mode,
          validity,
          purpose,
          "",
          "",
          Optional.empty());
    }

    public Spec withNote(String text) {
      return new Spec(
          name, size, digest, content, key, algorithm, mode, validity, purpose, text, loseKeys,
          subject);
    }

    public Spec withLoseKeys(String keys) {
      return new Spec(
          name, size, digest, content, key, algorithm, mode, validity, purpose, note, keys,
          subject);
    }

    public Spec withSubject(Optional<FileSubject> file) {
      return new Spec(
          name, size, digest, content, key, algorithm, mode, validity, purpose, note, loseKeys,
          file);
    }

    /** Returns true if the bytes are a valid signature of the document under the key. */
    public boolean isSignedBy(Octets signature) {
      return switch (KeyType.of(key)) {
        case RSA ->
            SignatureVerifier.verify(
                key.modulus(), key.publicExponent(), algorithm, digest, signature);
        case ED25519 ->
            content
                .filter(message ->
                    MessageVerifier.verify(key.verificationKey(), algorithm, message, signature))
                .isPresent();
      };
    }
  }

  public PendingRequests(
      Path directory, Ring ring, String requester, IdentitySigner identity, Clock clock) {
    this(directory, ring, requester, identity, null, clock);
  }

  /**
   * @param job the credential of the identity key, if that is a CI job's
   */
  PendingRequests(
      Path directory,
      Ring ring,
      String requester,
      IdentitySigner identity,
      @Nullable JobTokens job,
      Clock clock) {
    this(
        directory,
        ring,
        requester,
        new Author("ES256", identity.publicKey().serial(), identity::sign),
        job,
        clock);
  }

  /** Creates the requests that an administrator's card signs. */
  public PendingRequests(
      Path directory, Ring ring, Ring.Agent person, Jws.Signer card, Clock clock) {
    this(directory, ring, person.name(), new Author("RS256", person.serial(), card), null, clock);
  }

  private record Author(String algorithm, String serial, Jws.Signer key) {
    SignedRequest sign(SigningRequest request) {
      Jws jws = Jws.sign(algorithm, SigningRequest.TYPE, serial, Json.write(request), key);
      return new SignedRequest(jws, request, jws.payloadSha256());
    }
  }

  private PendingRequests(
      Path directory,
      Ring ring,
      String requester,
      Author author,
      @Nullable JobTokens job,
      Clock clock) {
    this.job = job;
    this.takesSubjects = () -> Feature.SUBJECTS.in(ring.formatVersion());
    this.directory = directory;
    this.ring = ring;
    this.requester = requester;
    this.author = author;
    this.clock = clock;
  }

  /**
   * Returns the unfinished request with these parameters, or stores a new one. Concurrent callers,
   * in one process or several, get the same request.
   */
  public SignedRequest of(Spec spec) throws IOException {
    return of(file(spec), request -> isFor(spec, request), () -> create(spec));
  }

  /** As {@link #of(Spec)}, for a request whose content depends on the time of its creation. */
  SignedRequest of(List<String> parameters, String note, Supplier<SignedRequest> create)
      throws IOException {
    return of(file(parameters), request -> Notes.resumes(note, request), create);
  }

  private SignedRequest of(
      Path file, Predicate<SigningRequest> fits, Supplier<SignedRequest> create)
      throws IOException {
    synchronized (IN_THIS_PROCESS) {
      Files.createDirectories(directory, FileAccess.privateDirectory(directory));
      try (FileChannel lock =
          FileChannel.open(
              directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        lock.lock(); // Released when the channel closes.
        Optional<SignedRequest> pending =
            pending(file).filter(request -> fits.test(request.request()));
        if (pending.isPresent()) {
          return pending.get();
        }
        SignedRequest created = create.get();
        DurableFiles.replace(file, created.jws().text().getBytes(StandardCharsets.UTF_8));
        return created;
      }
    }
  }

  /** Forgets the request, once it has ended and its result is safe. */
  public void forget(Spec spec) throws IOException {
    Files.deleteIfExists(file(spec));
  }

  void forget(List<String> parameters) throws IOException {
    Files.deleteIfExists(file(parameters));
  }

  /**
   * Returns a document name that a request may carry: no slash, no control character, at most 255
   * characters.
   */
  public static String printable(String name) {
    StringBuilder clean = new StringBuilder();
    name.codePoints()
        .map(point -> point == '/' || Name.isControl(point) ? '?' : point)
        .forEach(clean::appendCodePoint);
    if (clean.length() > NAME_MAX) {
      clean.setLength(NAME_MAX);
      if (Character.isHighSurrogate(clean.charAt(NAME_MAX - 1))) {
        clean.setCharAt(NAME_MAX - 1, '?');
      }
    }
    return clean.isEmpty() ? "?" : clean.toString();
  }

  private Optional<SignedRequest> pending(Path file) throws IOException {
    try {
      SignedRequest request = SignedRequest.verified(Files.readString(file).strip(), ring);
      long now = clock.instant().getEpochSecond();
      // A request created while this clock was ahead was never accepted.
      boolean usable =
          request.request().notAfter() > now + USABLE.toSeconds()
              && request.request().notBefore() <= now + SignedRequest.CLOCK_SKEW_SECONDS;
      return usable ? Optional.of(request) : Optional.empty();
    } catch (NoSuchFileException | EvidenceException e) {
      return Optional.empty();
    }
  }

  /** Returns a new request without storing it. */
  public SignedRequest create(Spec spec) {
    return create(spec, clock.instant().getEpochSecond());
  }

  /** As {@link #create(Spec)}, valid from a time in seconds since 1970. */
  SignedRequest create(Spec spec, long now) {
    return signNew(unsigned(spec, now));
  }

  /** As {@link #create(Spec)}, for a signature that only the holder of the seal's key can read. */
  public SignedRequest create(Spec spec, Seal seal) {
    return signNew(unsigned(spec, clock.instant().getEpochSecond()).withSeal(seal));
  }

  private SignedRequest signNew(SigningRequest request) {
    return sign(job == null ? request : JobBinding.bound(request, job.credential()));
  }

  private SigningRequest unsigned(Spec spec, long now) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    SigningRequest request =
        new SigningRequest(
            SigningRequest.VERSION,
            spec.key().name(),
            spec.purpose(),
            spec.algorithm().label(),
            spec.mode(),
            spec.digest().hex(),
            spec.size(),
            printable(spec.name()),
            form(spec),
            requester,
            now,
            now + spec.validity().toSeconds(),
            HexFormat.of().formatHex(nonce));
    return request
        .withNote(spec.note())
        .withLoseKeys(spec.loseKeys())
        .withSubject(
            spec.subject()
                .filter(any -> RequestKind.of(request).signsFiles() && takesSubjects.getAsBoolean())
                .orElse(null));
  }

  /** Returns a request that verifies as this requester's and, for a CI job, as its run's. */
  Optional<SignedRequest> own(String text) {
    try {
      SignedRequest signed = SignedRequest.verified(text, ring);
      JobRequests.requireApprovable(signed);
      return Optional.of(signed)
          .filter(one ->
              job == null
                  ? one.request().requester().equals(requester)
                  : new JobCall.Caller(requester, job.credential().claims()).owns(one));
    } catch (EvidenceException notUnderThisRecord) {
      return Optional.empty();
    }
  }

  /** Returns a copy that asks this, and not only the record, whether the ring takes subjects. */
  public PendingRequests asking(BooleanSupplier taken) {
    PendingRequests copy = new PendingRequests(directory, ring, requester, author, job, clock);
    copy.takesSubjects = taken;
    return copy;
  }

  boolean areOfJob() {
    return job != null;
  }

  /** As {@link JobTokens#renew}. Other requesters need nothing. */
  void renewToken() throws IOException, InterruptedException {
    if (job != null) {
      job.renew();
    }
  }

  /** Returns a CI job's new request with its validity moved, so that it begins at this time. */
  SignedRequest beginningAt(SignedRequest made, Instant start) {
    return sign(
        JobBinding.bound(
            made.request(), Objects.requireNonNull(job).credential(), start.getEpochSecond()));
  }

  /** Signs a request as this requester, without storing it. */
  SignedRequest sign(SigningRequest request) {
    return job != null
        ? JobBinding.sign(request, job.credential(), author.key())
        : author.sign(request);
  }

  /** Returns false if a card or a CI job signs the requests. */
  boolean hasIdentityKey() {
    return job == null
        && ring.party(requester)
            .filter(party -> party.serial().equals(author.serial()))
            .isPresent();
  }

  /** Returns this requester's statement that a batch or grant ends now. */
  String endOf(SignedRequest mandate) {
    return MandateEnd.sign(mandate, author.serial(), author.key());
  }

  /**
   * Returns true if a stored request still fits: the key's purposes or its form may have changed.
   */
  private static boolean isFor(Spec spec, SigningRequest pending) {
    return pending.form().equals(form(spec))
        && Notes.resumes(spec.note(), pending)
        && spec.loseKeys().equals(pending.loseKeys())
        && (pending.subject() == null
            || spec.subject().stream().allMatch(pending.subject()::equals))
        && (pending.purpose().equals(spec.purpose())
            || (RequestKind.of(pending.purpose()) == RequestKind.DOCUMENT
                && spec.key().record().signsAnything()));
  }

  private static String form(Spec spec) {
    return spec.content().isPresent() ? SigningRequest.FORM_CONTENT : SigningRequest.FORM_DIGEST;
  }

  /** Names the file after all parameters that identify a request. */
  private Path file(Spec spec) {
    return file(
        List.of(
            spec.key().name(),
            spec.algorithm().label(),
            spec.mode(),
            spec.digest().hex(),
            printable(spec.name())));
  }

  private Path file(List<String> parameters) {
    String all = ring.genesis().hex() + "\n" + String.join("\n", parameters);
    return directory.resolve(
        Octets.of(all.getBytes(StandardCharsets.UTF_8)).sha256().hex() + ".jws");
  }
}
