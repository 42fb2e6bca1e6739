package io.countersign.admin.internal.signing;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.cms.TimestampRetries;
import io.countersign.client.internal.formats.FormatSigner;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** A signature in a standard format. */
public final class FormatJob implements FileJob {
  private final SigningSession session;
  private final String name;
  private final FormatSigner signer;
  private final FormatSigning signing;
  private final SignatureOutput target;
  private final boolean first;
  private boolean written;
  private boolean rehearsed;
  private Deadline end = Deadline.after(Duration.ZERO);

  /**
   * @param first true for the first file of a command, which tries the time-stamp authority for all
   */
  public FormatJob(
      SigningSession session,
      String name,
      FormatSigner signer,
      Path input,
      SignatureOutput target,
      boolean first) {
    this.session = session;
    this.name = name;
    this.signer = signer;
    this.signing = signer.signing(input);
    this.target = target;
    this.first = first;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public SignatureOutput target() {
    return target;
  }

  @Override
  public Map<String, String> subject() throws IOException {
    return signing.subject();
  }

  @Override
  public Prepared prepare(Instant time) throws IOException, InterruptedException {
    Prepared prepared = signing.prepare(time);
    if (rehearsed) {
      return prepared; // A CI job tries the times of its run's earlier requests.
    }
    rehearsed = true;
    retries().trial(() -> signing.rehearse(target.signature().stagingFolder(), first));
    if (prepared.state().containsKey(Prepared.NOTICE)) {
      session.listener().progress(name + ": " + prepared.state(Prepared.NOTICE));
    }
    return prepared;
  }

  @Override
  public Optional<Octets> content(Prepared earlier) throws IOException {
    return signing.prepare(earlier.time()).toBeSigned().content();
  }

  @Override
  public void requireWritable(boolean resumed) throws IOException {
    if (target.evidence().isPresent()) {
      VerifiedEvidence.requireAvailable(session);
    }
    written = resumed && !target.signature().isForced() && holdsResult();
    if (!written) {
      target.requireReplaceable(content -> false);
    }
  }

  @Override
  public boolean isSigned() throws IOException {
    return holdsResult() && signing.unstamped(result()).isEmpty();
  }

  private boolean holdsResult() throws IOException {
    return target.signature().content().isPresent() && signing.isResult(result());
  }

  private Path result() {
    return Path.of(target.signature().toString());
  }

  @Override
  public void retryUntil(Deadline end) {
    this.end = end;
  }

  private TimestampRetries retries() {
    return new TimestampRetries(end, session.listener()::progress);
  }

  @Override
  public void attach(Prepared prepared, Reply signed) throws IOException, InterruptedException {
    signer.requireBeforeWriting();
    // An earlier run may have written this signature before a time stamp was asked for.
    if (!written || signing.unstamped(result()).contains(signed.signature())) {
      OutputFile output = written ? target.signature().forced() : target.signature();
      OutputFile.Producer producer = file -> signing.attach(prepared, signed.signatures(), file);
      retries().run(() -> output.writeStaged(producer, signing.original()));
    }
    VerifiedEvidence.save(session, prepared.toBeSigned(), signed, target);
  }
}
