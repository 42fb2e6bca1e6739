package io.countersign.client.internal.formats;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.format.Derived;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.format.Terms;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that a local file is the one that a request signs, and holds the verdict, for approvers
 * and {@code verify}. The request's subject, its description of the file, is only a claim. A file
 * is confirmed only if every signed byte was recomputed from the file, the key and a few short
 * values. The file's name and directory are never confirmed.
 *
 * @param detail a printable clause in which "it" is the file
 * @param format the format in which {@link #ofCopy} rebuilt the bytes, or empty
 * @param choices the values in those bytes that the requester chose
 */
public record SubjectCheck(
    Verdict verdict, String detail, String format, Map<String, String> choices) {
  private static final String SHA256 = "SHA-256";
  private static final SubjectCheck FOREIGN_TRAILER =
      new SubjectCheck(Verdict.FALSE_CLAIM, ForeignTrailer.REASON);

  public enum Verdict {
    /** The signed bytes, the parameters, the size and the SHA-256 are all the file's. */
    CONFIRMED,
    /**
     * The signed bytes and parameters are the file's, but the size or SHA-256 differs, in a format
     * that leaves parts of a file unsigned.
     */
    SAME_CONTENT,
    /** It is another file, or a damaged one. */
    DIFFERS,
    /** The file proves that the subject does not describe the signed bytes. */
    FALSE_CLAIM,
    /** The file is neither confirmed nor ruled out. */
    UNKNOWN
  }

  public SubjectCheck(Verdict verdict, String detail) {
    this(verdict, detail, "", Map.of());
  }

  /**
   * Checks a copy before an approval: rebuilds the bytes of a request with or without a subject,
   * and checks the requester's choices against the key.
   */
  public static SubjectCheck ofCopy(
      SigningRequest request, KeyFacts key, Optional<Octets> content, Path copy)
      throws IOException {
    FileSubject subject = request.subject();
    Terms stated =
        new Terms(
            key.publicKey(),
            request.algorithm(),
            NamedFile.of(request)
                .map(NamedFile::parameters)
                .map(SignedPath::formatParameters)
                .orElse(Map.of()),
            content);
    if (subject == null) {
      return withoutSubject(request, key, stated, copy);
    }
    SubjectCheck found =
        withSubject(request, key.publicKey(), content, copy, /* approving= */ true);
    if (found.verdict != Verdict.CONFIRMED && found.verdict != Verdict.SAME_CONTENT) {
      return found;
    }
    return Formats.named(subject.format())
        .map(format -> found.checking(format, key, stated))
        .orElseGet(
            () -> new SubjectCheck(found.verdict, found.detail, RawSubject.FORMAT, Map.of()));
  }

  /** Tries each format. A format or a value in the request's name rules out all others. */
  private static SubjectCheck withoutSubject(
      SigningRequest request, KeyFacts key, Terms named, Path copy) throws IOException {
    String only = NamedFile.of(request).map(NamedFile::format).orElse("");
    for (SignatureFormat format : Formats.named(only).map(List::of).orElse(Formats.all())) {
      Optional<Terms> terms;
      try {
        terms =
            format
                .choicesIn(named)
                .filter(read -> read.entrySet().containsAll(named.parameters().entrySet()))
                .map(named::with);
      } catch (Terms.Unusable | FormatException e) {
        return new SubjectCheck(Verdict.UNKNOWN, String.valueOf(e.getMessage()));
      }
      Optional<Derived> own =
          terms.isPresent() ? rebuilt(format, terms.get(), copy, request) : Optional.empty();
      if (own.isPresent()) {
        return hasForeignTrailer(format, own.get(), copy)
            ? FOREIGN_TRAILER
            : new SubjectCheck(Verdict.CONFIRMED, "it gives the signed bytes")
                .checking(format, key, terms.get());
      }
    }
    return new SubjectCheck(Verdict.DIFFERS, "the signed bytes were not made from it");
  }

  private static Optional<Derived> rebuilt(
      SignatureFormat format, Terms terms, Path copy, SigningRequest request) throws IOException {
    try {
      return Optional.of(format.derive(copy, terms)).filter(own -> isAskedFor(own, request));
    } catch (Terms.Unusable | FormatException otherFormat) {
      return Optional.empty();
    }
  }

  /** Signed bytes that are too long to keep end with the file. */
  private static boolean hasForeignTrailer(SignatureFormat format, Derived own, Path copy)
      throws IOException {
    Optional<Octets> bytes = own.toBeSigned().content();
    return !format.isOpenPgp()
        && (bytes.isPresent() ? ForeignTrailer.ends(bytes.get()) : ForeignTrailer.ends(copy));
  }

  private SubjectCheck checking(SignatureFormat used, KeyFacts key, Terms terms) {
    Map<String, String> chosen = new TreeMap<>(terms.parameters());
    chosen.keySet().retainAll(used.choices());
    return key.objection(chosen)
        .or(() -> used.objection(terms))
        .map(why -> new SubjectCheck(Verdict.FALSE_CLAIM, why))
        .orElseGet(() -> new SubjectCheck(verdict, detail, used.name(), chosen));
  }

  /**
   * Checks a file against a request's subject, and takes the requester's choices as they are
   * stated.
   *
   * @param request a request, or an entry of a batch
   * @param content what it encloses
   */
  public static SubjectCheck of(
      SigningRequest request, PublicKey key, Optional<Octets> content, Path copy)
      throws IOException {
    return withSubject(request, key, content, copy, /* approving= */ false);
  }

  private static SubjectCheck withSubject(
      SigningRequest request, PublicKey key, Optional<Octets> content, Path copy, boolean approving)
      throws IOException {
    FileSubject subject = request.subject();
    if (subject == null) {
      return new SubjectCheck(Verdict.UNKNOWN, "the request names no file");
    }
    if (subject.format().equals(RawSubject.FORMAT)) {
      try (InputStream in = Files.newInputStream(copy)) {
        SubjectCheck raw =
            ofRaw(
                request, subject, DocumentDigests.read(in, RawSubject.hashes(request.algorithm())));
        return approving && raw.verdict == Verdict.CONFIRMED && ForeignTrailer.ends(copy)
            ? FOREIGN_TRAILER
            : raw;
      }
    }
    Optional<SignatureFormat> format = Formats.named(subject.format());
    if (format.isEmpty()) {
      return new SubjectCheck(
          Verdict.UNKNOWN, "this installation does not know the format " + subject.format());
    }
    Optional<String> misplaced = SignedPath.objection(request);
    if (misplaced.isPresent()) {
      return new SubjectCheck(Verdict.FALSE_CLAIM, misplaced.get());
    }
    Map<String, String> parameters = SignedPath.formatParameters(subject.parameters());
    FileDigest digest = FileDigest.start(copy);
    try {
      Derived own =
          format.get().derive(copy, new Terms(key, request.algorithm(), parameters, content));
      if (approving && isAskedFor(own, request) && hasForeignTrailer(format.get(), own, copy)) {
        return FOREIGN_TRAILER;
      }
      return judge(
          isAskedFor(own, request),
          own.parameters().equals(parameters),
          isNamed(subject, digest.await()),
          format.get().coversEveryByte());
    } catch (Terms.Unusable e) {
      return new SubjectCheck(Verdict.UNKNOWN, String.valueOf(e.getMessage()));
    } catch (FormatException e) {
      String why =
          PendingRequests.printable(
              String.valueOf(e.getMessage()).replace(copy.toString(), "the file"));
      return isNamed(subject, digest.await())
          ? new SubjectCheck(
              Verdict.FALSE_CLAIM,
              "it has the stated SHA-256, but does not give the signed bytes (" + why + ")")
          : new SubjectCheck(Verdict.DIFFERS, "it does not give the signed bytes (" + why + ")");
    } finally {
      digest.stop();
    }
  }

  /** As {@link #of}, for a raw signature of a file that was read with {@link RawSubject#hashes}. */
  public static SubjectCheck ofRaw(
      SigningRequest request, FileSubject subject, DocumentDigests file) {
    return judge(
        request.matches(file.size(), file.under(request.algorithm().hashAlgorithm())),
        SignedPath.formatParameters(subject.parameters()).isEmpty()
            && SignedPath.objection(request).isEmpty(),
        isNamed(subject, file),
        /* everyByte= */ true);
  }

  private static boolean isAskedFor(Derived own, SigningRequest request) {
    ToBeSigned bytes = own.toBeSigned();
    return bytes.algorithm() == request.algorithm()
        && request.matches(bytes.size(), bytes.digest());
  }

  private static boolean isNamed(FileSubject subject, DocumentDigests file) {
    return subject.size() == file.size() && subject.sha256().equals(file.under(SHA256).hex());
  }

  private static SubjectCheck judge(
      boolean sameBytes, boolean sameParameters, boolean named, boolean everyByte) {
    if (!sameBytes) {
      return named
          ? new SubjectCheck(
              Verdict.FALSE_CLAIM,
              "it has the stated SHA-256, but the signed bytes were not made from it")
          : new SubjectCheck(
              Verdict.DIFFERS,
              "it has another SHA-256, and the signed bytes were not made from it");
    }
    if (!sameParameters) {
      return new SubjectCheck(
          Verdict.FALSE_CLAIM,
          "it gives the signed bytes, but the request states other details than it has");
    }
    if (named) {
      return new SubjectCheck(
          Verdict.CONFIRMED, "it gives the signed bytes, and has the stated size and SHA-256");
    }
    return new SubjectCheck(
        everyByte ? Verdict.FALSE_CLAIM : Verdict.SAME_CONTENT,
        "it gives the signed bytes, but the request states another size or SHA-256");
  }
}
