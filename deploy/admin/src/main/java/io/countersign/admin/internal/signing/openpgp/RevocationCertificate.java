package io.countersign.admin.internal.signing.openpgp;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.PreparedRequest;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.openpgp.CertificateEdits;
import io.countersign.client.internal.openpgp.CertificateEdits.Cause;
import io.countersign.client.internal.openpgp.CertificateEdits.Edit;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.Postdating;
import io.countersign.client.internal.openpgp.RpmKeyFile;
import io.countersign.protocol.internal.policy.SealRule;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Makes the revocation of a whole OpenPGP key, which takes effect only when it is published. It is
 * a {@link SealedRequest}, and the ring's copy of the key stays unchanged, so the output is the
 * only place that has it.
 *
 * @param primary the ring's name of the primary key
 */
record RevocationCertificate(
    KeyRequests requests, String primary, OpenPgpCertificate certificate, OutputFile target) {
  /** The certificate that a request was made from. The ring's may change while it waits. */
  private static final String START = "certificate";

  /** Asks for the revocation, or resumes that request, and writes the revoked key. */
  Reply make(Cause cause) throws IOException, InterruptedException {
    if (cause != Cause.COMPROMISED) {
      say(
          "warning: sq ignores this revocation once the key is extended. For one to keep in reserve, leave out --reason");
    }
    Path pending = CertificateFiles.pending(target);
    Map<String, String> inputs =
        Map.of("the command", "revoke " + certificate.primary().fingerprint() + " " + cause);
    PreparedRequest.Preparation preparation = time -> prepare(cause, time);
    KeyRequests.Delivery delivery = (items, values) -> write(cause, items, values);
    if (SealRule.canSeal(requests.session().key(primary).record(), requests.algorithm(primary))) {
      return new SealedRequest(requests, primary, pending).sign(inputs, preparation, delivery);
    }
    if (!requests.options().mode().equals(SigningMode.SERIAL.label())) {
      throw new AdminException(
          Reason.REFUSED,
          "key %s signs only in serial mode, which cannot keep a revocation secret: whoever reads the evidence could publish it. To revoke the key now, add --mode serial"
              .formatted(primary));
    }
    return requests.sign(primary, pending, inputs, preparation, delivery);
  }

  private List<Prepared> prepare(Cause cause, Instant time)
      throws IOException, InterruptedException {
    List<Edit> edits = edits(certificate, time).revoke(certificate.primary(), cause);
    Postdating.warning(edits, certificate.primary().packet(), time).ifPresent(this::say);
    return List.of(
        new Prepared(
            edits.getFirst().toBeSigned(),
            Map.of(Prepared.TIME, time.toString(), START, Octets.of(certificate.encoded()).hex())));
  }

  private void write(Cause cause, List<Prepared> items, List<Octets> values)
      throws IOException, InterruptedException {
    Prepared item = items.getFirst();
    OpenPgpCertificate start =
        OpenPgpCertificate.readAll(Octets.ofHex(item.state(START)).toByteArray()).getFirst();
    CertificateEdits then = edits(start, item.time());
    List<Edit> made = then.revoke(start.primary(), cause);
    KeyRequests.requireSame(items, made.stream().map(Edit::toBeSigned).toList());
    OpenPgpCertificate revoked = certificate.merge(then.apply(made, values));
    target.writePrivately(CertificateFiles.armored(revoked));
    say(
        "keep %s private. To revoke the key, publish that file and run 'countersign key openpgp set %s %s'"
            .formatted(target, primary, target));
    say(new RpmKeyFile(revoked).advice(primary));
  }

  private CertificateEdits edits(OpenPgpCertificate of, Instant time) throws InterruptedException {
    return new CertificateEdits(of, requests.algorithm(primary), time);
  }

  private void say(String text) {
    requests.session().listener().progress(text);
  }
}
