package io.countersign.client.internal;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The contents of {@code OUTPUT.pending}: the bytes to be signed and the signed request for them.
 * With it, any machine of the requester resumes that request. It holds no secret.
 *
 * @param subject the inputs and options that the bytes were made from, by name
 * @param request the compact JWS of the request, or of the batch if there are several items
 */
public record PendingFile(Map<String, String> subject, String request, List<Prepared> items) {
  public static final String SUFFIX = ".pending";

  private static final int VERSION = 1;
  private static final String TYPE = "countersign-pending";
  private static final String CHECK = "pending";
  private static final int MAX_BYTES = 64 * 1024 * 1024;

  /** An item's {@link FileSubject} is kept in its state, where earlier releases pass over it. */
  private static final String FILE = "file-subject";

  /** Content is stored in pieces, because the JSON reader limits the length of a string. */
  private static final int PIECE = 3 * 1024 * 1024;

  private record Stored(
      int v, String type, Map<String, String> subject, String request, List<Item> items) {}

  /**
   * @param content Base64 pieces; none if only the digest is sent
   */
  private record Item(
      String name,
      String purpose,
      String alg,
      long size,
      String digest,
      List<String> content,
      Map<String, String> state) {}

  public PendingFile {
    subject = Map.copyOf(subject);
    items = List.copyOf(items);
  }

  /**
   * Reads the file, if it exists.
   *
   * @throws FormatException if it is not a pending file that this version reads
   */
  public static Optional<PendingFile> read(Path file) throws IOException {
    if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      return Optional.empty();
    }
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) || Files.size(file) > MAX_BYTES) {
      throw unusable(file, "it is not a regular file of at most 64 MiB");
    }
    byte[] json = TextFile.bytes(file, MAX_BYTES);
    try {
      Json.version(CHECK, json, VERSION);
      Stored stored = Json.read(CHECK, json, Stored.class);
      if (stored.v() != VERSION || !stored.type().equals(TYPE) || stored.items().isEmpty()) {
        throw unusable(file, "it is not a pending request");
      }
      return Optional.of(
          new PendingFile(
              stored.subject(),
              stored.request(),
              stored.items().stream().map(PendingFile::prepared).toList()));
    } catch (EvidenceException | IllegalArgumentException e) {
      throw unusable(file, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Creates the file durably. Call this before the request is sent.
   *
   * @throws java.nio.file.FileAlreadyExistsException if another process was first
   */
  public void create(Path file) throws IOException {
    byte[] json =
        Json.write(
            new Stored(
                VERSION, TYPE, subject, request, items.stream().map(PendingFile::item).toList()));
    if (json.length > MAX_BYTES) {
      throw new FormatException("the bytes to be signed exceed 64 MiB: sign fewer files at once");
    }
    try (StagedFile staged = StagedFile.beside(file)) {
      Files.write(staged.path(), json);
      staged.create();
    }
  }

  /**
   * Checks that the command is the one that froze this file.
   *
   * @throws FormatException of kind {@code CHANGED}, naming the first difference
   */
  public void requireSubject(Map<String, String> now, Path file) {
    Set<String> names = new TreeSet<>(subject.keySet());
    names.addAll(now.keySet());
    for (String name : names) {
      if (!Objects.equals(subject.get(name), now.get(name))) {
        throw new FormatException(
            FormatException.Kind.CHANGED,
            "%s changed since the request in %s was made: restore it. To ask again, run 'countersign request cancel ID', or delete that file if it is signed"
                .formatted(Name.printable(name), file));
      }
    }
  }

  /** Returns true if a command with these inputs and this note may resume the request. */
  public boolean isFor(Map<String, String> now, String note) {
    return subject.equals(now)
        && (note.isEmpty() || note.equals(SignedRequest.again(request).note()));
  }

  /** Returns the id of the request, which is not verified. */
  String id() {
    return JobFacts.unverified(request).id().hex();
  }

  /**
   * Checks that a command gives no other note than the request in a file has.
   *
   * @throws FormatException of kind {@code CHANGED}
   */
  public static void requireNote(String note, String request, Path file) {
    if (!note.isEmpty() && !note.equals(SignedRequest.again(request).note())) {
      throw new FormatException(
          FormatException.Kind.CHANGED,
          "the note changed since the request in %s was made: leave it out to resume, or delete that file to ask again"
              .formatted(file));
    }
  }

  /**
   * Returns the request, after checking that this requester signed it for this key, and for the
   * item if there is just one. A CI job's is left to the coordinator, because the ring may have
   * dropped its issuer's key since it was signed.
   *
   * @throws FormatException if not
   */
  public SignedRequest verifiedRequest(Ring ring, String requester, String key, Path file) {
    SignedRequest signed;
    try {
      SignedRequest read = JobFacts.unverified(request);
      boolean ofJob =
          JobRequests.isSignedByJob(read.jws())
              && JobRequests.identity(ring.policy(), requester).isPresent();
      signed = ofJob ? read : SignedRequest.verified(request, ring);
    } catch (EvidenceException e) {
      throw unusable(file, "this ring does not accept its request (" + e.getMessage() + ")");
    }
    SigningRequest asked = signed.request();
    if (!asked.requester().equals(requester) || !asked.key().equals(key)) {
      throw unusable(
          file, "it is a request of " + asked.requester() + " for the key " + asked.key());
    }
    ToBeSigned first = items.get(0).toBeSigned();
    if (items.size() == 1
        && ReleasePart.of(asked).isEmpty()
        && !(asked.algorithm() == first.algorithm()
            && asked.matches(first.size(), first.digest()))) {
      throw unusable(file, "its request is for other bytes");
    }
    return signed;
  }

  private static Item item(Prepared prepared) {
    ToBeSigned one = prepared.toBeSigned();
    List<String> pieces = new ArrayList<>();
    if (one.content().isPresent()) {
      byte[] bytes = prepared.content();
      for (int at = 0; at == 0 || at < bytes.length; at += PIECE) {
        byte[] piece = Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + PIECE));
        pieces.add(Base64.getEncoder().encodeToString(piece));
      }
    }
    Map<String, String> state = new HashMap<>(prepared.state());
    one.subject()
        .ifPresent(file -> state.put(FILE, new String(Json.write(file), StandardCharsets.UTF_8)));
    return new Item(
        one.name(),
        one.purpose(),
        one.algorithm().label(),
        one.size(),
        one.digest().hex(),
        pieces,
        state);
  }

  private static Prepared prepared(Item item) {
    Optional<Octets> content =
        item.content().isEmpty()
            ? Optional.empty()
            : Optional.of(Octets.of(Base64.getDecoder().decode(String.join("", item.content()))));
    ToBeSigned bytes =
        new ToBeSigned(
            item.name(),
            item.purpose(),
            SignatureAlgorithm.fromLabel(item.alg()),
            item.size(),
            Octets.ofHex(item.digest()),
            content);
    Map<String, String> state = new HashMap<>(item.state());
    String file = state.remove(FILE);
    return new Prepared(
        file == null
            ? bytes
            : bytes.withSubject(
                Json.read(CHECK, file.getBytes(StandardCharsets.UTF_8), FileSubject.class)),
        state);
  }

  private static FormatException unusable(Path file, String why) {
    return new FormatException(
        "cannot use " + file + ": " + why + ". Restore it, or delete it to ask again");
  }
}
