package io.countersign.admin.internal.licences;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.Session;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.licence.Bundle;
import io.countersign.protocol.internal.licence.Latest;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Licences;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.internal.licence.Trust;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/**
 * The drafting of a ring's statements about packages. Each is checked before anyone is asked.
 *
 * @param until as in {@link StatementJob}
 */
public record Licensing(Session session, Ring.KeySet signer, String until) {
  /** Returns the job that licenses a package and writes its bundle. */
  public StatementJob licence(Path input, Terms terms, OutputFile target) throws IOException {
    Licence licence = terms.licence(session.ring().name(), input);
    PackageCheck.run(input, terms.product()).forEach(session.listener()::progress);
    return new StatementJob(signer, licence, until, jws -> write(jws, input, target));
  }

  /** Drafts the statement that a bundle, which this ring must have licensed, is the newest. */
  public Latest draftLatest(Bundle bundle, Instant end) {
    Trust own = new LicenceKeys("").trust(session, List.of());
    Licence licence = Licences.verifyForAnyRecipient(bundle.licence(), own, Instant.now());
    return Terms.checked(() -> Latest.of(licence, Instant.now(), end));
  }

  /** Returns the job that signs the statement, and replaces one of the same or an older version. */
  public StatementJob latest(Latest latest, OutputFile target) throws IOException {
    Predicate<Octets> replaced = content -> supersedes(latest, content);
    target.requireReplaceable(replaced);
    StatementJob.Delivery delivery =
        jws -> target.write(Octets.of(jws.getBytes(StandardCharsets.US_ASCII)), replaced);
    return new StatementJob(signer, latest, until, delivery);
  }

  static boolean supersedes(Latest latest, Octets content) {
    try {
      return Statement.unverified(Licences.text("the statement", content.toByteArray()))
              instanceof Latest former
          && former.product().equals(latest.product())
          && !latest.version().isOlderThan(former.version());
    } catch (IOException | EvidenceException other) {
      return false;
    }
  }

  private static void write(String jws, Path input, OutputFile target)
      throws IOException, InterruptedException {
    boolean writtenBefore =
        !target.isForced()
            && target
                .content()
                .filter(head ->
                    new String(head.toByteArray(), StandardCharsets.ISO_8859_1).contains(jws))
                .isPresent();
    if (!writtenBefore) {
      target.writeStaged(staged -> {
        try (InputStream in = Files.newInputStream(input);
            OutputStream out = Files.newOutputStream(staged)) {
          Bundle.write(jws, in, out);
        }
      });
    }
  }
}
