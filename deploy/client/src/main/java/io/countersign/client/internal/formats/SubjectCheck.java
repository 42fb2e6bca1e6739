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
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.Optional;

/**
 * The result of checking a file against a request's subject, which is the requester's claim. The
 * file's name is never confirmed.
 *
 * @param detail a printable clause in which "it" is the file
 */
public record SubjectCheck(Verdict verdict, String detail) {
  private static final String SHA256 = "SHA-256";

  public enum Verdict {
    /** The signed bytes, the parameters, the size and the SHA-256 are all the file's. */
    CONFIRMED,
    /** As that, but for the size or SHA-256, in a format that leaves parts of a file unsigned. */
    SAME_CONTENT,
    /** It is another file, or a damaged one. */
    DIFFERS,
    /** The file proves that the subject does not describe the signed bytes. */
    FALSE_CLAIM,
    /** The file is neither confirmed nor ruled out. */
    UNKNOWN
  }

  /**
   * @param request a request, or an entry of a batch
   * @param content what it encloses
   */
  public static SubjectCheck of(
      SigningRequest request, PublicKey key, Optional<Octets> content, Path copy)
      throws IOException {
    FileSubject subject = request.subject();
    if (subject == null) {
      return new SubjectCheck(Verdict.UNKNOWN, "the request names no file");
    }
    if (subject.format().equals(RawSubject.FORMAT)) {
      try (InputStream in = Files.newInputStream(copy)) {
        return ofRaw(
            request, subject, DocumentDigests.read(in, RawSubject.hashes(request.algorithm())));
      }
    }
    Optional<SignatureFormat> format = format(subject.format());
    if (format.isEmpty()) {
      return new SubjectCheck(
          Verdict.UNKNOWN, "this installation does not know the format " + subject.format());
    }
    FileDigest digest = FileDigest.start(copy);
    try {
      Derived own =
          format
              .get()
              .derive(copy, new Terms(key, request.algorithm(), subject.parameters(), content));
      return judge(
          isAskedFor(own, request),
          own.parameters().equals(subject.parameters()),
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
        subject.parameters().isEmpty(),
        isNamed(subject, file),
        /* everyByte= */ true);
  }

  private static Optional<SignatureFormat> format(String name) {
    return Formats.all().stream().filter(format -> format.name().equals(name)).findFirst();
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
