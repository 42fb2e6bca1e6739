package io.countersign.client.ca;

import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.ca.internal.ChainMemory;
import io.countersign.client.ca.internal.Drafts;
import io.countersign.client.ca.internal.PkiFile;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.Patience;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.chain.ChainTrust;
import io.countersign.protocol.internal.text.MarkedText;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Gives {@link Drafts} the parts of this package that are not public. */
final class OwnDrafts implements Drafts {
  /** Stands for the file's name in messages. */
  private static final Path INPUT = Path.of("the input");

  @Override
  public CertificateAuthority authority(
      Ring ring, String key, Reader reader, ChainMemory memory, Clock clock) {
    return new CertificateAuthority(
        new ReadOnlyRing(ring, reader, memory), key, clock, new SecureRandom(), () -> {});
  }

  @Override
  public CertificateRequest request(byte[] file) throws IOException {
    return CertificateRequest.only(
        INPUT, PkiFile.REQUEST.parse(INPUT, MarkedText.toUtf8(INPUT.toString(), file)));
  }

  @Override
  public Optional<ToBeSigned> draft(CaOperation<?> operation, Consumer<String> notes)
      throws InterruptedException {
    Plan<?> plan = operation.plan();
    return plan.finished().isPresent()
        ? Optional.empty()
        : Optional.of(plan.prepare(notes).get(0).toBeSigned());
  }

  @Override
  public <T> T finish(
      CaOperation<T> operation, ToBeSigned draft, Octets signature, Consumer<String> notes)
      throws InterruptedException {
    return operation
        .plan()
        .finish(List.of(new Prepared(draft)), List.of(signature.toByteArray()), notes);
  }

  @Override
  public CaOperation<List<X509Certificate>> hierarchy(
      CertificateAuthority root, String subject, String otherKey, String otherSubject) {
    return root.hierarchy(subject, otherKey, otherSubject);
  }

  private record ReadOnlyRing(Ring ring, Reader reader, ChainMemory memory) implements CaRing {
    @Override
    public List<SigningKey> keys() {
      return RemoteRing.signingKeys(ring).map(key -> SigningKey.of(ring, key)).toList();
    }

    @Override
    public ChainTrust trust() {
      return ChainTrust.of(ring);
    }

    @Override
    public Optional<Path> directory() {
      return Optional.empty();
    }

    @Override
    public AccessPolicy.Limits limits(String key) {
      return ring.policy().limits(key);
    }

    @Override
    public boolean hasPeople() {
      return !ring.policy().people().isEmpty();
    }

    @Override
    public byte[] get(String path) throws InterruptedException {
      return reader.get(path);
    }

    @Override
    public void post(String path, Object body) {
      throw noRequester();
    }

    @Override
    public String request(String key, List<ToBeSigned> items, SigningOptions options) {
      throw noRequester();
    }

    @Override
    public String id(String key, PendingFile pending, Path file) {
      throw noRequester();
    }

    @Override
    public List<Answer> run(
        String request,
        List<ToBeSigned> items,
        SigningOptions options,
        Duration wait,
        Consumer<Answer> seen) {
      throw noRequester();
    }

    @Override
    public Optional<Answer> status(String id) {
      throw noRequester();
    }

    @Override
    public void cancel(String id) {
      throw noRequester();
    }

    private static IllegalStateException noRequester() {
      return new IllegalStateException("this authority has no requester, and can only read");
    }
  }

  @Override
  public CertificateAuthority open(Path clientConf, String key, Patience patience)
      throws IOException, InterruptedException {
    RingAccess access = RingAccess.open(clientConf);
    access.coordinators().waitBy(patience);
    return CertificateAuthority.open(access, key);
  }
}
