package io.countersign.publisher.internal;

import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ocsp.BasicOCSPResponse;
import org.bouncycastle.asn1.ocsp.CertID;
import org.bouncycastle.asn1.ocsp.OCSPRequest;
import org.bouncycastle.asn1.ocsp.OCSPResponse;
import org.bouncycastle.asn1.ocsp.OCSPResponseStatus;
import org.bouncycastle.asn1.ocsp.Request;
import org.bouncycastle.asn1.ocsp.SingleResponse;

/** The OCSP responses in a directory, as a responder serves them (RFC 5019). Thread-safe. */
record PreparedResponses(Path folder, InstantSource clock) {
  /** The largest request, in bytes. */
  static final int MAX_REQUEST = 2048;

  private static final String TYPE = "application/ocsp-response";
  private static final String SUFFIX = ".der";
  private static final Pattern NAME = Pattern.compile("(-?[0-9a-f]+)" + Pattern.quote(SUFFIX));

  /** A stored response. */
  record Response(Octets der, CertID id, boolean revoked, Instant from, Instant until) {}

  /** Is asked about a serial number that has no response. */
  @FunctionalInterface
  interface Missing {
    /** Returns true if one has been stored meanwhile, or may be later. */
    boolean isComing(BigInteger serial) throws InterruptedException;
  }

  /**
   * Answers a query, and never contradicts the CRL.
   *
   * @param revoked true for the serial numbers of the published CRL
   */
  Reply answer(WebRoute.Call call, byte[] request, Predicate<BigInteger> revoked, Missing missing)
      throws IOException, InterruptedException {
    Optional<CertID> asked = question(request);
    if (asked.isEmpty()) {
      return failure(OCSPResponseStatus.MALFORMED_REQUEST);
    }
    CertID id = asked.get();
    BigInteger serial = id.getSerialNumber().getValue();
    Optional<Response> stored = find(serial);
    if (stored.isEmpty() && missing.isComing(serial)) {
      stored = find(serial);
      if (stored.isEmpty()) {
        return failure(OCSPResponseStatus.TRY_LATER);
      }
    }
    Optional<Response> found =
        stored.filter(one ->
            one.id().getIssuerKeyHash().equals(id.getIssuerKeyHash())
                && one.id().getIssuerNameHash().equals(id.getIssuerNameHash()));
    if (found.isEmpty()) {
      return failure(OCSPResponseStatus.UNAUTHORIZED);
    }
    boolean stale =
        found.get().until().isBefore(clock.instant())
            || (!found.get().revoked() && revoked.test(serial));
    return stale
        ? failure(OCSPResponseStatus.TRY_LATER)
        : new Cacheable(TYPE, found.get().der(), found.get().from(), found.get().until())
            .reply(call, clock.instant());
  }

  private static Optional<CertID> question(byte[] request) {
    try {
      if (request.length > MAX_REQUEST) {
        return Optional.empty();
      }
      ASN1Sequence list = OCSPRequest.getInstance(request).getTbsRequest().getRequestList();
      return list.size() == 1
          ? Optional.of(Request.getInstance(list.getObjectAt(0)).getReqCert())
          : Optional.empty();
    } catch (RuntimeException e) {
      // Bouncy Castle reports a wrong structure with many unchecked types.
      return Optional.empty();
    }
  }

  private static Reply failure(int status) throws IOException {
    return Reply.ok(TYPE, new OCSPResponse(new OCSPResponseStatus(status), null).getEncoded());
  }

  /** Returns empty for a file that is absent or damaged, so that it is made again. */
  Optional<Response> find(BigInteger serial) {
    try {
      byte[] der = Files.readAllBytes(file(serial));
      SingleResponse one =
          SingleResponse.getInstance(
              BasicOCSPResponse.getInstance(
                      OCSPResponse.getInstance(der).getResponseBytes().getResponse().getOctets())
                  .getTbsResponseData()
                  .getResponses()
                  .getObjectAt(0));
      return Optional.of(
          new Response(
              Octets.of(der),
              one.getCertID(),
              one.getCertStatus().getTagNo() != 0,
              one.getThisUpdate().getDate().toInstant(),
              one.getNextUpdate().getDate().toInstant()));
    } catch (IOException | ParseException | RuntimeException e) {
      return Optional.empty();
    }
  }

  /** Deletes the responses that have ended, except those of the given serial numbers. */
  void deleteEnded(Set<BigInteger> kept) throws IOException {
    if (!Files.isDirectory(folder)) {
      return;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : files) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        if (name.matches()) {
          BigInteger serial = new BigInteger(name.group(1), 16);
          if (!kept.contains(serial)
              && find(serial).filter(one -> one.until().isAfter(clock.instant())).isEmpty()) {
            Files.deleteIfExists(file);
          }
        }
      }
    } catch (DirectoryIteratorException e) {
      throw new IOException(e);
    }
  }

  private Path file(BigInteger serial) {
    return folder.resolve(serial.toString(16) + SUFFIX);
  }
}
