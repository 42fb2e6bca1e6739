package io.countersign.admin.internal.signing.openpgp;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.client.FormatException;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.openpgp.CertificateEdits;
import io.countersign.client.internal.openpgp.CertificateEdits.Edit;
import io.countersign.client.internal.openpgp.Expiry;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.OutsideSubkey;
import io.countersign.client.internal.openpgp.Postdating;
import io.countersign.client.internal.openpgp.Sha1Signatures;
import io.countersign.client.internal.openpgp.ThirdPartyCertification;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.bouncycastle.openpgp.PGPPublicKey;

/**
 * Changes an OpenPGP key whose primary key is in the ring: sets an expiry, adds a user ID, binds a
 * subkey, revokes, or certifies another key. An instance makes one change.
 */
public final class KeyUpkeep {

  private static final String BACK = "back-signature";

  /** The certificate that a request was made from. The ring's may change while it waits. */
  private static final String START = "certificate";

  private final KeyRequests requests;
  private final SigningSession session;
  private final OpenPgpCertificate certificate;
  private final OpenPgpCertificate given;
  private final OwnCertificate own;
  private final String primary;
  private final SignatureAlgorithm algorithm;
  private final OutputFile target;
  private final Path pending;

  @FunctionalInterface
  private interface Change {
    List<Edit> of(CertificateEdits edits) throws IOException;
  }

  /** The receiver of the signed edits, and of the certificate that they were made from. */
  @FunctionalInterface
  private interface Finish {
    void accept(CertificateEdits then, List<Edit> made, List<Octets> values)
        throws IOException, InterruptedException;
  }

  @FunctionalInterface
  private interface Sink {
    void accept(OpenPgpCertificate changed) throws IOException, InterruptedException;
  }

  /**
   * Reads the published key, and merges it with the ring's copy.
   *
   * @param published the file with the key as it is now
   */
  public KeyUpkeep(KeyRequests requests, Path published, OutputFile target)
      throws IOException, InterruptedException {
    this.requests = requests;
    this.session = requests.session();
    this.target = target;
    this.pending = CertificateFiles.pending(target);
    this.own = OwnCertificate.read(session, published);
    this.given = own.given();
    this.primary = own.key();
    this.certificate = own.current();
    this.algorithm = requests.algorithm(primary);
  }

  public String fingerprint() {
    return certificate.primary().fingerprint();
  }

  /**
   * Sets the expiry of the primary key or of a subkey. A subkey in the ring first replaces a
   * back-signature that uses SHA-1.
   *
   * @param subkey a ring key's name or a fingerprint; absent for the primary key
   */
  public Reply expire(Optional<String> subkey, Expiry expiry)
      throws IOException, InterruptedException {
    OpenPgpCertificate.Key key = part(subkey);
    String command = "expire " + key.fingerprint() + " " + expiry.text();
    Map<String, String> waiting = waitingState();
    // Once the binding is requested, it is finished as it began.
    boolean renews =
        waiting.containsKey(START)
            ? waiting.containsKey(BACK)
            : new Sha1Signatures(certificate).inBackSignature(key);
    Optional<String> signer = renews ? usableHolder(key) : Optional.empty();
    if (signer.isEmpty()) {
      return run(command, Map.of(), edits -> edits.expire(key, expiry), this::publish);
    }
    if (!waiting.containsKey(BACK)) {
      var _ = edits(Instant.now()).expire(key, expiry); // Refuses before anybody is asked.
    }
    return runWithBackSignature(
        signer.get(), command, back -> edits -> edits.expire(key, expiry, back), this::publish);
  }

  /** Returns the ring key that is this subkey, if this requester may use it. */
  private Optional<String> usableHolder(OpenPgpCertificate.Key subkey) {
    return session.ring().keys().stream()
        .filter(key -> !key.deleted() && certificate.find(key.verificationKey()).contains(subkey))
        .map(Ring.KeySet::name)
        .filter(name ->
            RequesterRights.hasKey(session.ring().policy(), session.access().requester(), name))
        .findFirst();
  }

  /** Returns what the pending file keeps of a request that waits; empty if there is none. */
  private Map<String, String> waitingState() throws IOException {
    return PendingFile.read(pending).map(file -> file.items().get(0).state()).orElse(Map.of());
  }

  public Reply addUserId(String text) throws IOException, InterruptedException {
    return run("add-user-id " + text, Map.of(), edits -> edits.addUserId(text), this::publish);
  }

  /**
   * Revokes a subkey, or makes a revocation certificate, which takes no effect until it is
   * published.
   */
  public Reply revoke(Optional<String> subkey, CertificateEdits.Cause cause)
      throws IOException, InterruptedException {
    if (subkey.isEmpty()) {
      return new RevocationCertificate(requests, primary, certificate, target).make(cause);
    }
    OpenPgpCertificate.Key key = part(subkey);
    return run(
        "revoke " + key.fingerprint() + " " + cause,
        Map.of(),
        edits -> edits.revoke(key, cause),
        this::publish);
  }

  public Reply revokeUserId(String text) throws IOException, InterruptedException {
    return run(
        "revoke-user-id " + text, Map.of(), edits -> edits.revokeUserId(text), this::publish);
  }

  /**
   * Certifies another person's key, and writes that key.
   *
   * @param userIds empty for all
   */
  public Reply certify(Path file, List<String> userIds, Expiry expiry)
      throws IOException, InterruptedException {
    var theirs = new ThirdPartyCertification(CertificateFiles.read(file), userIds);
    List<String> names = theirs.userIds().stream().map(one -> one.raw().sha256().hex()).toList();
    return request(
        "certify %s %s %s".formatted(theirs.fingerprint(), names, expiry.text()),
        Map.of(),
        edits -> theirs.edits(edits, expiry),
        (then, made, values) -> {
          target.write(theirs.attach(made, values));
          for (OpenPgpCertificate.UserId one : theirs.userIds()) {
            say(
                SafeText.line(
                    "certified key %s as %s".formatted(theirs.fingerprint(), one.text())));
          }
          say("send %s to its owner, who imports and publishes it".formatted(target));
        });
  }

  /**
   * Binds a subkey.
   *
   * @param subkey a ring key's name, or the fingerprint of a key outside the ring
   * @param from the file that has an outside key; absent if gpg has it
   */
  public Reply bind(String subkey, Optional<Path> from, Expiry expiry)
      throws IOException, InterruptedException {
    Optional<String> outside = OutsideSubkey.fingerprintIn(subkey);
    if (from.isEmpty() && (outside.isEmpty() || session.ring().key(subkey).isPresent())) {
      return bindRingKey(subkey, expiry);
    }
    if (outside.isEmpty()) {
      throw new FormatException("with --from, name the subkey by its fingerprint of 40 digits");
    }
    SubkeySource source = SubkeySource.read(outside.get(), from, certificate);
    OutsideSubkey key = source.key();
    // A repeated command must not ask for the card again.
    String kept = waitingState().get(BACK);
    if (kept == null) {
      edits(Instant.now()).requireBindable(key, expiry);
    }
    byte[] back = kept == null ? source.backSignature() : Octets.ofHex(kept).toByteArray();
    return run(
        "bind " + key.fingerprint() + " " + expiry.text(),
        Map.of(BACK, Octets.of(back).hex()),
        edits -> edits.bind(key, expiry, back),
        changed -> {
          publish(changed);
          say(source.advice(target.toString()));
        });
  }

  private Reply bindRingKey(String name, Expiry expiry) throws IOException, InterruptedException {
    SigningKey subkey =
        new KeyCertificates(session.access()).identity(session.signingKey(name).name());
    var _ = CertificateFiles.stored(session, name, given); // Warns before anybody is asked.
    if (!waitingState().containsKey(BACK)) {
      edits(Instant.now()).requireBindable(subkey, expiry);
    }
    return runWithBackSignature(
        name,
        "bind " + name + " " + expiry.text(),
        back -> edits -> edits.bind(subkey, expiry, back),
        changed -> {
          publish(changed);
          if (CertificateFiles.stored(session, name, given).isEmpty()) {
            say(
                "to record %s as this key's subkey, run 'countersign key openpgp set %<s %s --replace'"
                    .formatted(name, target));
          }
        });
  }

  /**
   * Makes a change in two requests: the subkey's back-signature, and then the primary key's
   * binding. The second request's pending file keeps the first result.
   */
  private Reply runWithBackSignature(
      String name, String command, Function<byte[], Change> change, Sink sink)
      throws IOException, InterruptedException {
    List<String> back = new ArrayList<>();
    Optional.ofNullable(waitingState().get(BACK)).ifPresent(back::add);
    if (back.isEmpty()) {
      say(
          "this takes two requests: first %s consents, and then %s binds it"
              .formatted(name, primary));
      Reply first =
          requests.backSignature(
              name,
              certificate.primary().packet().getPublicKeyPacket(),
              pending,
              packet -> back.add(Octets.of(packet).hex()));
      if (!first.isDone()) {
        return first;
      }
    }
    return run(
        command,
        Map.of(BACK, back.get(0)),
        change.apply(Octets.ofHex(back.get(0)).toByteArray()),
        sink);
  }

  private OpenPgpCertificate.Key part(Optional<String> subkey) {
    if (subkey.isEmpty()) {
      return certificate.primary();
    }
    List<OpenPgpCertificate.Key> found =
        session
            .ring()
            .key(subkey.get())
            .map(key -> certificate.find(key.verificationKey()))
            .orElseGet(() ->
                certificate.find(subkey.get().replace(" ", "").toUpperCase(Locale.ROOT)).stream()
                    .toList());
    if (found.size() != 1 || found.get(0).isPrimary()) {
      throw new FormatException(
          "--subkey names no single subkey of this key: give one of "
              + certificate.keys().stream()
                  .skip(1)
                  .map(OpenPgpCertificate.Key::fingerprint)
                  .toList());
    }
    return found.get(0);
  }

  private CertificateEdits edits(Instant time) {
    return new CertificateEdits(certificate, algorithm, time);
  }

  /** Has a change of the certificate signed, and passes on the result. */
  private Reply run(String command, Map<String, String> kept, Change change, Sink sink)
      throws IOException, InterruptedException {
    return request(
        command,
        kept,
        change,
        (then, made, values) -> {
          if (!Arrays.equals(then.certificate().encoded(), certificate.encoded())) {
            say(
                "warning: the key was changed while this request waited, and the later request prevails: check the result");
          }
          sink.accept(certificate.merge(then.apply(made, values)));
        });
  }

  private Reply request(String command, Map<String, String> kept, Change change, Finish finish)
      throws IOException, InterruptedException {
    boolean resumed = waitingState().containsKey(START);
    return requests.sign(
        primary,
        pending,
        Map.of("the command", command, "the key file", Octets.of(given.encoded()).sha256().hex()),
        time -> {
          Map<String, String> state = new HashMap<>(kept);
          state.put(Prepared.TIME, time.toString());
          state.put(START, Octets.of(certificate.encoded()).hex());
          List<Prepared> items = new ArrayList<>();
          for (Edit edit : dated(change, edits(time), /* warn= */ true)) {
            items.add(new Prepared(edit.toBeSigned(), items.isEmpty() ? state : Map.of()));
          }
          return items;
        },
        (items, values) -> {
          Octets start = Octets.ofHex(items.get(0).state(START));
          CertificateEdits then =
              new CertificateEdits(
                  OpenPgpCertificate.readAll(start.toByteArray()).get(0),
                  algorithm,
                  items.get(0).time());
          List<Edit> made = dated(change, then, /* warn= */ resumed);
          KeyRequests.requireSame(items, made.stream().map(Edit::toBeSigned).toList());
          finish.accept(then, made, values);
        });
  }

  /** Returns a change's edits, with those that make a post-dated one take effect at once. */
  private List<Edit> dated(Change change, CertificateEdits edits, boolean warn) throws IOException {
    PGPPublicKey signer = certificate.primary().packet();
    List<Edit> all = Postdating.withCurrentCopies(change.of(edits), signer, edits.now());
    if (warn) {
      Postdating.warning(all, signer, Instant.now()).ifPresent(this::say);
    }
    return all;
  }

  private void publish(OpenPgpCertificate changed) throws IOException, InterruptedException {
    own.publish(session, changed, target);
  }

  private void say(String text) {
    session.listener().progress(text);
  }
}
