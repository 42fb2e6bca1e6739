package io.countersign.admin.internal.signing.gpg;

import static io.countersign.admin.internal.Mistakes.mistake;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.InputFile;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.admin.internal.signing.JobSigning;
import io.countersign.client.SigningOptions;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.formats.FormatSigner;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.text.Printable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Makes one signature for a tool that believes it calls gpg. Such a tool never comes back for its
 * result, so a request that outlasts the wait is cancelled.
 */
public final class GpgSigning {
  /** OpenPGP's ids of hash algorithms (RFC 9580, section 9). */
  private static final Map<String, Integer> HASH_IDS =
      Map.of("SHA-256", 8, "SHA-384", 9, "SHA-512", 10);

  private static final int RSA = 1;
  private static final int EDDSA = 22;

  private final SigningSession session;
  private final GpgCall call;
  private final Consumer<String> status;

  /**
   * @param status gets gpg's status lines, without their prefix
   */
  public GpgSigning(SigningSession session, GpgCall call, Consumer<String> status) {
    this.session = session;
    this.call = call;
    this.status = status;
  }

  /**
   * Chooses the key, has the input signed, and writes the signature and gpg's status lines.
   *
   * @param fixed the key to use whichever user ID the tool names
   */
  public Reply run(
      Optional<String> fixed, SigningOptions options, Duration wait, SignatureOutput target)
      throws IOException, InterruptedException {
    GpgKey key;
    try {
      key = new GpgKeyring(session, fixed).choose(call.signer());
      if (key.unusable().isPresent()) {
        throw mistake(
            "key %s %s: name another, or see countersign key openpgp --help"
                .formatted(key.name(), key.unusable().get()));
      }
    } catch (AdminException e) {
      status.accept("INV_SGNR 0 " + Printable.of(call.signer().orElse("")));
      throw e;
    }
    status.accept("KEY_CONSIDERED " + key.primary() + " 0");
    FormatSigner signer =
        new FormatSigner(session.access(), key.name(), call.format(), InstantSource.system());
    signer.requireBeforeAsking(session.listener()::progress);
    boolean rsa = KeyType.of(session.key(key.name())).signsDigest();
    if (!rsa && !call.hash().orElse("SHA512").equals("SHA512")) {
      session
          .listener()
          .progress("key " + key.name() + " is an Ed25519 key, so it signs with SHA512");
    }
    Integer hash = HASH_IDS.get(rsa ? call.format().algorithm().hashAlgorithm() : "SHA-512");
    try (InputFile input = InputFile.of(call.input())) {
      if (!call.input().hasName()) {
        input.renameCopy(
            PipedNames.of(input.path(), call.inputName(), Path.of("")).orElse(call.input().name()));
      }
      status.accept("BEGIN_SIGNING H" + hash);
      String kind =
          (call.isClear() ? "C %d %d 01" : "D %d %d 00").formatted(rsa ? RSA : EDDSA, hash);
      Job job =
          new Job(
              signer,
              signer.signing(input.path()),
              target.signature(),
              time ->
                  status.accept(
                      "SIG_CREATED %s %d %s"
                          .formatted(kind, time.getEpochSecond(), key.fingerprint())));
      return new JobSigning(session, options, wait, /* orCancel= */ true)
          .run(key.name(), Optional.empty(), job);
    }
  }

  private record Job(
      FormatSigner signer, FormatSigning signing, OutputFile output, Consumer<Instant> written)
      implements JobSigning.Job {
    @Override
    public Map<String, String> subject() throws IOException {
      return signing.subject();
    }

    @Override
    public Prepared prepare(Instant time) throws IOException {
      return signing.prepare(time);
    }

    @Override
    public void attach(Prepared prepared, Reply signed) throws IOException, InterruptedException {
      signer.requireBeforeWriting();
      output.writeStaged(file -> signing.attach(prepared, signed.signatures(), file));
      written.accept(prepared.time());
    }
  }
}
