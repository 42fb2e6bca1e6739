package io.countersign.admin.internal.signing.openpgp;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.admin.internal.signing.OpenPgpExport;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.Batches;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.PreparedRequest;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.SigningOperation;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.KeySignature;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.bcpg.PublicKeyPacket;

/**
 * Asks the ring for the self-signatures that the {@code key openpgp} commands need, as one request
 * or one batch. If approval takes longer than the command waits, a later run resumes it.
 */
public record KeyRequests(SigningSession session, SigningOptions options, Duration limit) {
  /** The receiver of a finished packet. */
  @FunctionalInterface
  public interface Sink {
    void accept(byte[] packet) throws IOException, InterruptedException;
  }

  /** The receiver of verified values, one for each item. */
  @FunctionalInterface
  interface Delivery {
    void accept(List<Prepared> items, List<Octets> values) throws IOException, InterruptedException;
  }

  public KeyRequests {
    if (options.grant().isPresent()) {
      throw new AdminException(
          Reason.LOCAL, "no grant covers a signature over an OpenPGP key: leave out --grant");
    }
  }

  /** Has a ring key sign its consent to being a subkey. */
  public Reply backSignature(String key, PublicKeyPacket primary, Path pending, Sink sink)
      throws IOException, InterruptedException {
    SignatureAlgorithm algorithm = algorithm(key);
    KeySignature back =
        KeySignature.back(primary, new KeyCertificates(session.access()).identity(key), algorithm);
    ToBeSigned bytes = back.toBeSigned(key + " becomes a subkey");
    return sign(
        key,
        pending,
        Map.of("the primary key or the subkey", bytes.digest().hex()),
        time -> List.of(new Prepared(bytes)),
        (items, values) -> {
          requireSame(items, List.of(bytes));
          sink.accept(back.packet(values.get(0), List.of()));
        });
  }

  /** Returns the key's algorithm, after checking that its approvers could see what it signs. */
  public SignatureAlgorithm algorithm(String key) throws InterruptedException {
    Ring.KeySet found = session.signingKey(key);
    if (!KeyType.of(found).signsDigest() && !session.access().takesSubjects()) {
      throw new AdminException(
          Reason.REFUSED,
          "in this ring, the approvers of the Ed25519 key %s would see only a hash: run 'countersign ring upgrade' first"
              .formatted(key));
    }
    return OpenPgpExport.algorithm(found);
  }

  /** Fails unless a pending file holds the bytes that its inputs give now. */
  public static void requireSame(List<Prepared> stored, List<ToBeSigned> wanted) {
    if (!stored.stream()
        .map(one -> one.toBeSigned().digest())
        .toList()
        .equals(wanted.stream().map(ToBeSigned::digest).toList())) {
      throw new AdminException(
          Reason.INTEGRITY, "the .pending file is for another request: delete it to ask again");
    }
  }

  Reply sign(
      String key,
      Path file,
      Map<String, String> inputs,
      PreparedRequest.Preparation preparation,
      Delivery delivery)
      throws IOException, InterruptedException {
    RingAccess access = session.access();
    PreparedRequest pending =
        PreparedRequest.open(
            access,
            key,
            Optional.of(file),
            () -> inputs,
            options.note(),
            preparation,
            items ->
                items.size() == 1
                    ? access.request(key, items.get(0), options)
                    : Batches.request(access, key, items, options));
    Reply reply =
        new SigningOperation(
                pending,
                pending.items().size() == 1
                    ? pending.submission(access, Optional.empty())
                    : asBatch(key, pending))
            .run(
                limit,
                session.requestProgress(),
                done ->
                    delivery.accept(
                        pending.items(), done.answers().stream().map(Answer::signature).toList()));
    if (Files.exists(file)) {
      session.listener().progress("the request is kept in " + file);
    }
    return reply;
  }

  private SigningOperation.Submission asBatch(String key, PreparedRequest pending) {
    List<ToBeSigned> items = pending.items().stream().map(Prepared::toBeSigned).toList();
    return (wait, seen) ->
        Batches.run(session.access(), pending.request(), items, wait, seen)
            .verified(session.key(key).verificationKey(), items);
  }
}
