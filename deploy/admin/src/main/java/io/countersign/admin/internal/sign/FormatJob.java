package io.countersign.admin.internal.sign;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.formats.FormatSigning;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;

/** A signature in a standard format. */
public final class FormatJob implements FileJob {
  private final SigningSession session;
  private final String name;
  private final FormatSigning signing;
  private final SignatureOutput target;
  private final boolean first;
  private boolean written;
  private boolean rehearsed;

  /**
   * @param first true for the first file of a command, which tries the time-stamp authority for all
   */
  public FormatJob(
      SigningSession session,
      String name,
      FormatSigning signing,
      SignatureOutput target,
      boolean first) {
    this.session = session;
    this.name = name;
    this.signing = signing;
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
  public Prepared prepare(Instant time) throws IOException {
    Prepared prepared = signing.prepare(time);
    if (rehearsed) {
      return prepared; // A CI job tries the times of its run's earlier requests.
    }
    rehearsed = true;
    signing.rehearse(target.signature().stagingFolder(), first);
    if (prepared.state().containsKey(Prepared.NOTICE)) {
      session.listener().progress(name + ": " + prepared.state(Prepared.NOTICE));
    }
    return prepared;
  }

  @Override
  public void requireWritable(boolean resumed) throws IOException {
    OutputFile output = target.signature();
    written =
        resumed
            && !output.isForced()
            && output.content().isPresent()
            && signing.isResult(Path.of(output.toString()));
    if (!written) {
      target.requireReplaceable(content -> false);
    }
  }

  @Override
  public void attach(Prepared prepared, Reply signed) throws IOException, InterruptedException {
    if (!written) {
      target.signature().writeStaged(file -> signing.attach(prepared, signed.signatures(), file));
    }
    VerifiedEvidence.save(session, prepared.toBeSigned(), signed, target);
  }
}
