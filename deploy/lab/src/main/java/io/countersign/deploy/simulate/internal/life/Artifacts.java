package io.countersign.deploy.simulate.internal.life;

import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.format.Terms;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.client.internal.ssh.SshSigFormat;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.storage.Scratch;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.documents.CopyComparison;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The files that are signed in a {@link Life}, a simulated history of a ring, when its document key
 * is limited to SSH signatures. It also keeps the approvers' own copies of them. The product's code
 * derives the bytes to sign, and compares them with those copies.
 */
final class Artifacts implements AutoCloseable {
  static final String NAMESPACE = "file";

  /** The limits of the document key: SSH signatures in one namespace, always compared. */
  static final AccessPolicy.Limits LIMITS =
      new AccessPolicy.Limits(
          Client.KEY,
          List.of(FileLimits.NAMESPACE + ":" + NAMESPACE),
          List.of(),
          Map.of(
              Bound.FORMAT.label(),
              Bound.FORMAT.parse("sshsig"),
              Bound.COMPARE.label(),
              Bound.COMPARE.parse(RecommendedRing.COMPARE.label())));

  private final Scratch copies = Scratch.create();
  private final Ring initialRing;
  private final Ring.KeySet key;

  Artifacts(Ring initialRing) {
    this.initialRing = initialRing;
    this.key = initialRing.key(Client.KEY).orElseThrow();
  }

  /** Returns true if the document key has {@link #LIMITS}. */
  boolean areLimited() {
    return !initialRing.policy().limits(Client.KEY).isEmpty();
  }

  /** Gives the approvers a new file, and returns the input of its SSH signature. */
  ToBeSigned build(String name, String namespace) {
    Octets content = giveCopy(name, name);
    var format = new SshSigFormat();
    Map<String, String> parameters = Map.of(FileLimits.NAMESPACE, namespace);
    var terms =
        new Terms(
            key.verificationKey(),
            KeyType.of(key).inPlaceOf(Errand.ALGORITHM),
            parameters,
            Optional.empty());
    try {
      return format
          .derive(copies.path().resolve(name), terms)
          .toBeSigned()
          .withSubject(
              new FileSubject(
                  name, content.length(), content.sha256().hex(), format.name(), parameters));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes the approvers' copy of a file, and returns its bytes. */
  Octets giveCopy(String name, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
    try {
      Files.write(copies.path().resolve(name), bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Octets.of(bytes);
  }

  /** Returns true if a request, or each entry of a batch, matches the approvers' copy. */
  boolean match(Errand errand) {
    if (!errand.signed().request().purpose().equals(Batch.PURPOSE)) {
      return match(errand.signed().request(), Optional.of(errand.content()));
    }
    return Mandate.of(errand.signed(), errand.content()).entries().stream()
        .allMatch(entry -> match(entry, Optional.empty()));
  }

  private boolean match(SigningRequest request, Optional<Octets> content) {
    FileSubject file = request.subject();
    try {
      return file != null
          && CopyComparison.of(
                      request,
                      KeyFacts.of(initialRing, key, Optional.empty()),
                      content,
                      copies.path().resolve(file.name()))
                  .verdict()
              == CopyComparison.Verdict.MATCHES;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    copies.close();
  }
}
