package io.countersign.admin.internal.signing.agenda;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.signing.openpgp.CertificateFiles;
import io.countersign.admin.internal.signing.openpgp.SubkeySource;
import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.openpgp.CertificateEdits;
import io.countersign.client.internal.openpgp.CertificateEdits.Edit;
import io.countersign.client.internal.openpgp.KeyringFile;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.Postdating;
import io.countersign.client.internal.openpgp.ThirdPartyCertification;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Turns the items of an {@link Agenda} into unsigned OpenPGP signatures. Each item is the edit of a
 * {@code key openpgp} command, made on the key as the items before it will leave it. A
 * self-signature that a later item supersedes is left out, so the holders read only what will hold.
 */
final class AgendaEdits {
  private final BackSignatures backSignatures;
  private final CertificateEdits start;
  private final List<Edit> own = new ArrayList<>();
  private final List<Certified> certified = new ArrayList<>();
  private final List<SubkeySource> bound = new ArrayList<>();
  private final Map<Path, KeyringFile> keyrings = new HashMap<>();

  /** The builder of the next item's edits. */
  private CertificateEdits next;

  /** The supplier of a new subkey's back-signature. */
  @FunctionalInterface
  interface BackSignatures {
    byte[] of(SubkeySource subkey) throws IOException, InterruptedException;
  }

  /** Another person's key, with the certifications that it gets. */
  record Certified(ThirdPartyCertification key, List<Edit> edits) {}

  private AgendaEdits(CertificateEdits start, BackSignatures backSignatures) {
    this.start = start;
    this.next = start;
    this.backSignatures = backSignatures;
  }

  /**
   * Reads the files that the items name, and makes the edits. The same inputs give the same bytes.
   *
   * @param start the key before the meeting, and the signatures' time
   * @throws AdminException that names every item which cannot be done, so that one check finds all
   */
  static AgendaEdits of(Agenda agenda, CertificateEdits start, BackSignatures backSignatures)
      throws InterruptedException {
    AgendaEdits edits = new AgendaEdits(start, backSignatures);
    Map<String, String> mistakes = new LinkedHashMap<>();
    for (Agenda.Item item : agenda.items()) {
      try {
        edits.add(item);
      } catch (IOException | FormatException | AdminException e) {
        // A file that cannot be read is named once, and not for each of its keys.
        mistakes.putIfAbsent(Causes.of(e), agenda.at(item.line(), Causes.of(e)));
      }
    }
    if (!mistakes.isEmpty()) {
      throw new AdminException(Reason.LOCAL, String.join("\n", mistakes.values()));
    }
    if (edits.all().size() > Batch.MAX_ENTRIES) {
      throw new AdminException(
          Reason.LOCAL,
          "%s makes %d signatures, one for each user ID, and at most %d fit: move some keys to a second agenda"
              .formatted(agenda.file(), edits.all().size(), Batch.MAX_ENTRIES));
    }
    return edits;
  }

  private void add(Agenda.Item item) throws IOException, InterruptedException {
    switch (item) {
      case Agenda.AddUserId add -> change(next.addUserId(add.text()));
      case Agenda.RevokeUserId revoke -> change(next.revokeUserId(revoke.text()));
      case Agenda.RevokeSubkey revoke ->
          change(next.revoke(subkey(revoke.subkey()), revoke.cause()));
      case Agenda.Extend extend ->
          change(
              next.expire(
                  extend.subkey().map(this::subkey).orElse(result().primary()), extend.expiry()));
      case Agenda.Bind bind -> {
        SubkeySource source = SubkeySource.read(bind.subkey(), bind.from(), start.certificate());
        next.requireBindable(source.key(), bind.expiry());
        change(next.bind(source.key(), bind.expiry(), backSignatures.of(source)));
        bound.add(source);
      }
      case Agenda.Certify certify -> {
        ThirdPartyCertification key = theirs(certify);
        certified.add(new Certified(key, ready(key.edits(next, certify.expiry()))));
      }
    }
  }

  private OpenPgpCertificate.Key subkey(String fingerprint) {
    if (fingerprint.equals(result().primary().fingerprint())) {
      throw new FormatException(
          "that is the primary key, and no subkey: leave out 'subkey' to extend it, or use 'countersign key openpgp revoke' to revoke it");
    }
    return result()
        .find(fingerprint)
        .orElseThrow(() ->
            new FormatException(
                "the key has no subkey %s: give one of %s"
                    .formatted(
                        fingerprint,
                        result().keys().stream()
                            .skip(1)
                            .map(OpenPgpCertificate.Key::fingerprint)
                            .toList())));
  }

  private ThirdPartyCertification theirs(Agenda.Certify item) throws IOException {
    KeyringFile keyring = keyrings.get(item.from());
    if (keyring == null) {
      keyring = new KeyringFile(CertificateFiles.read(item.from()));
      keyrings.put(item.from(), keyring);
    }
    byte[] file =
        keyring
            .find(item.key())
            .orElseThrow(() ->
                new FormatException(
                    "%s has no primary key %s: compare that fingerprint with its owner's, or add the key to the file"
                        .formatted(item.from(), item.key())));
    if (item.key().equals(result().primary().fingerprint()) || keyring.revokes(item.key())) {
      throw new FormatException(
          "key %s is revoked, or is the key that signs: leave it out".formatted(item.key()));
    }
    try {
      return new ThirdPartyCertification(file, item.userIds(), start.now());
    } catch (FormatException e) {
      throw new FormatException("cannot certify key " + item.key() + ": " + e.getMessage());
    }
  }

  private void change(List<Edit> edits) throws IOException {
    List<Edit> made = ready(edits);
    own.removeIf(earlier -> made.stream().anyMatch(later -> haveSameSubject(earlier, later)));
    own.addAll(made);
    next = new CertificateEdits(start.preview(own), start.algorithm(), start.now());
  }

  private static boolean haveSameSubject(Edit one, Edit other) {
    return Arrays.equals(one.key().getFingerprint(), other.key().getFingerprint())
        && one.userId().equals(other.userId());
  }

  /** Adds the copies that make a post-dated edit take effect at once, and refuses one too large. */
  private List<Edit> ready(List<Edit> edits) {
    List<Edit> all = Postdating.withCurrentCopies(edits, result().primary().packet(), start.now());
    for (Edit edit : all) {
      try {
        var _ = edit.toBeSigned();
      } catch (FormatException e) {
        throw new FormatException(
            "key %s: %s"
                .formatted(
                    HexFormat.of().withUpperCase().formatHex(edit.key().getFingerprint()),
                    e.getMessage()));
      }
    }
    return all;
  }

  /** Returns the edits of the key itself, and then each other key's. */
  List<Edit> all() {
    return Stream.concat(own.stream(), certified.stream().flatMap(one -> one.edits().stream()))
        .toList();
  }

  List<ToBeSigned> toBeSigned() {
    return all().stream().map(Edit::toBeSigned).toList();
  }

  List<Certified> certified() {
    return certified;
  }

  List<SubkeySource> bound() {
    return bound;
  }

  /** Returns the key as the agenda will leave it. Its new signatures have no values yet. */
  OpenPgpCertificate result() {
    return next.certificate();
  }

  /** Returns a warning if a clock was wrong, or if the agenda leaves the key expired. */
  List<String> warnings() {
    OpenPgpCertificate.Key primary = result().primary();
    return Stream.concat(
            Postdating.warning(all(), primary.packet(), start.now()).stream(),
            primary.lapse(start.now()).stream()
                .map("warning: the key %s, and the agenda does not extend it"::formatted))
        .toList();
  }

  /**
   * Returns the changed key, or nothing if the agenda only certifies others.
   *
   * @param values the ring's signature for each of {@link #all}
   */
  Optional<OpenPgpCertificate> apply(List<Octets> values) throws IOException {
    return own.isEmpty()
        ? Optional.empty()
        : Optional.of(start.apply(own, values.subList(0, own.size())));
  }
}
