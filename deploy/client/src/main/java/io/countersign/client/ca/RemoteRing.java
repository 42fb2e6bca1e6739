package io.countersign.client.ca;

import io.countersign.client.ClientException;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.ca.internal.ChainMemory;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.Batches;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.chain.ChainTrust;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A ring, reached through its coordinators. */
record RemoteRing(RingAccess access, ChainMemory memory) implements CaRing {
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;

  RemoteRing(RingAccess access) {
    this(access, new ChainMemory(access.directory()));
  }

  @Override
  public List<SigningKey> keys() {
    return signingKeys(access.ring()).map(key -> access.key(key.name())).toList();
  }

  @Override
  public ChainTrust trust() {
    return ChainTrust.of(access.ring());
  }

  @Override
  public Optional<Path> directory() {
    return access.directory();
  }

  static Stream<Ring.KeySet> signingKeys(Ring ring) {
    return ring.keys().stream()
        .filter(key -> !key.deleted() && !key.name().equals(RingRecord.SWA))
        .filter(key -> !key.record().unwraps());
  }

  @Override
  public AccessPolicy.Limits limits(String key) {
    return access.ring().policy().limits(key);
  }

  @Override
  public boolean hasPeople() {
    return !access.ring().policy().people().isEmpty();
  }

  @Override
  public byte[] get(String path) throws InterruptedException {
    return access.coordinators().get(path, Duration.ZERO);
  }

  @Override
  public void post(String path, Object body) throws InterruptedException {
    access.coordinators().post(path, Duration.ZERO, body);
  }

  @Override
  public String request(String key, List<ToBeSigned> items, SigningOptions options) {
    SignedRequest request =
        items.size() == 1
            ? access.request(key, items.get(0), options)
            : Batches.request(access, key, items, options);
    return request.jws().text();
  }

  @Override
  public String id(String key, PendingFile pending, Path file) {
    return pending.verifiedRequest(access.ring(), access.requester(), key, file).id().hex();
  }

  @Override
  public List<Answer> run(
      String request,
      List<ToBeSigned> items,
      SigningOptions options,
      Duration wait,
      Consumer<Answer> seen)
      throws InterruptedException {
    SignedRequest signed = SignedRequest.verified(request, access.ring());
    if (items.size() == 1) {
      return List.of(
          access.submitter().run(signed, items.get(0).content(), options.grant(), wait, seen));
    }
    Batches.Result result = Batches.run(access, signed, items, wait, seen);
    List<Answer> uses = result.uses().stream().flatMap(Optional::stream).toList();
    if (result.allSigned()) {
      return uses;
    }
    return List.of(
        uses.stream()
            .filter(use -> !use.isSigned())
            .max(Comparator.comparing(use -> use.status().hasEnded()))
            .orElse(result.parent()));
  }

  @Override
  public Optional<Answer> status(String id) throws InterruptedException {
    try {
      return Optional.of(access.submitter().await(id, Duration.ZERO));
    } catch (ClientException e) {
      if (e.status() == NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public void cancel(String id) throws InterruptedException {
    try {
      access.submitter().cancel(id);
    } catch (ClientException e) {
      // A conflict means that it is being signed or has ended.
      if (e.status() != CONFLICT) {
        throw e;
      }
    }
  }
}
