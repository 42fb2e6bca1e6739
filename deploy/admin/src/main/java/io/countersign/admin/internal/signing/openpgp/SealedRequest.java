package io.countersign.admin.internal.signing.openpgp;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.client.ClientException;
import io.countersign.client.Outcome;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.PreparedRequest;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.SigningOperation;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Seal;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.internal.unwrap.SealedPartials;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks the ring for one signature, and combines its parts here. The devices seal (encrypt) their
 * parts to a {@link SealKey}, so that nobody else learns the signature. If a part is wrong, it
 * names the device and asks again without it. An instance is used once.
 */
final class SealedRequest {
  private static final int NOT_FOUND = 404;

  /** A coordinator before release 0.9.0 rejects a sealed request with these words. */
  private static final String UNREADABLE = "this is version 4";

  private final KeyRequests requests;
  private final RingAccess access;
  private final String key;
  private final Path file;

  /** The devices that the next request excludes. */
  private List<String> without = List.of();

  private boolean asksAgain;

  /** The seal of the request that is being made. A CI job drafts its request several times. */
  private @Nullable Seal drawn;

  /**
   * Sets up the request, which {@link #sign} sends.
   *
   * @param file the pending file, with which a later run resumes the request
   */
  SealedRequest(KeyRequests requests, String key, Path file) {
    this.requests = requests;
    this.access = requests.session().access();
    this.key = key;
    this.file = file;
  }

  /**
   * Makes or resumes the request, waits, and delivers the verified signature.
   *
   * @param inputs must be those that the pending file was made from
   * @param preparation gives one item
   */
  Reply sign(
      Map<String, String> inputs,
      PreparedRequest.Preparation preparation,
      KeyRequests.Delivery delivery)
      throws IOException, InterruptedException {
    try (SealKey secret = SealKey.beside(file)) {
      abandonUnlessOpenedBy(secret, inputs);
      Reply reply;
      do {
        asksAgain = false;
        drawn = null;
        PreparedRequest pending =
            PreparedRequest.open(
                access,
                key,
                Optional.of(file),
                () -> inputs,
                requests.options().note(),
                preparation,
                items -> request(items.getFirst(), secret));
        reply =
            new SigningOperation(pending, (wait, seen) -> submit(pending, secret, wait, seen))
                .run(
                    requests.limit(),
                    requests.session().requestProgress(),
                    done -> {
                      delivery.accept(pending.items(), List.of(done.signature()));
                      secret.erase();
                    });
      } while (asksAgain);
      if (Files.exists(file)) {
        say(
            "the request is kept in %s, and the key that opens its result in %s. Keep that key as private as the revocation, and make no copy: this command erases it once it has the result"
                .formatted(file, secret.file()));
      }
      return reply;
    } catch (ClientException e) {
      if (String.valueOf(e.getMessage()).contains(UNREADABLE)) {
        throw new AdminException(
            Reason.CANNOT_SUCCEED,
            "nobody was asked: the coordinator runs a release before 0.9.0, which cannot keep a revocation secret. Upgrade the ring's nodes, and repeat this command");
      }
      throw e;
    }
  }

  private SignedRequest request(ToBeSigned item, SealKey secret) throws IOException {
    if (drawn == null) {
      drawn = new Seal(secret.draw(), without);
    }
    SigningOptions given = requests.options();
    SigningOptions parallel =
        new SigningOptions(
            SigningMode.PARALLEL.label(), given.validity(), given.grant(), given.note());
    return access.pending().create(access.spec(key, item, parallel), drawn);
  }

  /**
   * Cancels this command's earlier request and deletes its pending file, unless {@code secret} can
   * decrypt its result.
   */
  private void abandonUnlessOpenedBy(SealKey secret, Map<String, String> inputs)
      throws IOException, InterruptedException {
    Optional<SignedRequest> earlier =
        PendingFile.read(file)
            .filter(stored -> stored.subject().entrySet().containsAll(inputs.entrySet()))
            .map(stored -> JobFacts.unverified(stored.request()))
            .filter(stored -> !secret.opens(stored.request()));
    if (earlier.isEmpty()) {
      return;
    }
    String id = earlier.get().id().hex();
    boolean signed = cancel(id);
    if (earlier.get().request().hasSeal()) {
      say(
          "the key that opens request %s is not in %s, so this asks again, and needs new approvals"
              .formatted(id, secret.file()));
    } else {
      say(
          "an earlier release made request %s without a seal, so this asks again, and needs new approvals"
              .formatted(id));
      if (signed) {
        say("warning: that request was signed, and whoever reads its evidence can revoke the key");
      }
    }
    Files.delete(file);
  }

  /** Cancels a request, and returns true if it had been signed before. */
  private boolean cancel(String id) throws InterruptedException {
    try {
      return access.submitter().cancel(id).isSigned();
    } catch (ClientException e) {
      if (e.status() != NOT_FOUND) {
        throw e;
      }
      return false;
    }
  }

  /**
   * Sends the request, waits, and decrypts and combines the parts. If a device gave a wrong part,
   * it makes {@link #sign} ask again without that device.
   */
  private Reply submit(
      PreparedRequest pending, SealKey secret, Duration wait, Consumer<Answer> seen)
      throws IOException, InterruptedException {
    SignedRequest request = pending.request();
    ToBeSigned item = pending.items().getFirst().toBeSigned();
    Answer answer = access.submitter().run(request, item.content(), Optional.empty(), wait, seen);
    if (!answer.isSigned()) {
      return Reply.of(answer, /* done= */ false);
    }
    access.refresh(); // The key may have been reshared while the request waited.
    SealedPartials.Opened opened;
    try {
      opened =
          SealedPartials.decode(answer.signature())
              .open(access.ring(), request, item.content().orElseThrow(), secret.get());
    } catch (EvidenceException e) {
      return unusable(answer, String.valueOf(e.getMessage()));
    }
    if (opened.root().isPresent()) {
      return Reply.verified(
          new Answer(answer.status(), Octets.of(opened.root().get()), answer.json()),
          access.keySet(key).verificationKey(),
          item);
    }
    List<String> excluded = Objects.requireNonNull(request.request().seal()).without();
    if (excluded.containsAll(opened.culprits())) {
      return unusable(answer, "the coordinator asked " + opened.culprits() + " again");
    }
    say(
        "warning: %s gave a wrong part of the signature, and must be examined. This asks again without it, and needs new approvals"
            .formatted(String.join(" and ", opened.culprits())));
    without = Stream.concat(excluded.stream(), opened.culprits().stream()).distinct().toList();
    asksAgain = true;
    return new Reply(Outcome.REFUSED, answer); // This makes the operation forget the request.
  }

  private Reply unusable(Answer answer, String why) {
    say("cannot use the sealed result: %s. To ask again, delete %s".formatted(why, file));
    return new Reply(Outcome.WRONG_SIGNATURE, answer);
  }

  private void say(String text) {
    requests.session().listener().progress(text);
  }
}
