package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.VerificationException;
import io.countersign.admin.internal.file.VerificationException.Kind;
import io.countersign.client.FormatException;
import io.countersign.client.internal.formats.FormatVerifier;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.Keyring;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.text.Causes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The OpenPGP certificates on this machine, from which {@code verify --list} learns offline that a
 * release's key is revoked. Evidence cannot show that. Only a key's own signatures count, so a file
 * of unknown origin can add nothing false.
 */
public final class KnownOpenPgpKeys {
  private static final int MAX_BYTES = 64 * 1024 * 1024;

  private final List<Path> found = new ArrayList<>();

  /**
   * Finds the published keys in the directory {@code keys}, and the copies that requesters keep.
   */
  public KnownOpenPgpKeys(Path home) throws IOException {
    found.addAll(children(Path.of("keys"), "*.{asc,gpg,pgp}"));
    for (Path ring : children(home.resolve("rings"), "*")) {
      found.addAll(
          children(new RingFolder(ring).clientConfig().resolveSibling(""), "openpgp-*.pgp"));
    }
  }

  private static List<Path> children(Path folder, String glob) throws IOException {
    List<Path> all = new ArrayList<>();
    if (Files.isDirectory(folder) && Files.isReadable(folder)) {
      try (DirectoryStream<Path> children = Files.newDirectoryStream(folder, glob)) {
        children.forEach(all::add);
      }
    }
    return all;
  }

  /**
   * Fails a good verdict if one of its keys is revoked, or had expired when it was asked to sign.
   */
  ListVerification.Result applyTo(ListVerification.Result verdict) throws IOException {
    for (SignedRequest batch : verdict.batches()) {
      Optional<ListedFiles.Item> item =
          verdict.files().stream()
              .map(ListVerification.Checked::item)
              .filter(one -> one.rule().key().equals(batch.request().key()))
              .filter(one -> KeyCertificates.isOpenPgp(one.rule().formatName()))
              .findFirst();
      Optional<AdminException> failure =
          item.isEmpty()
              ? Optional.empty()
              : objection(item.get(), Instant.ofEpochSecond(batch.request().notBefore()));
      if (failure.isPresent()) {
        return new ListVerification.Result(
            verdict.files(), List.of(), failure, verdict.findings(), verdict.evidence());
      }
    }
    return verdict;
  }

  private Optional<AdminException> objection(ListedFiles.Item item, Instant signed)
      throws IOException {
    FormatVerifier verifier = FormatVerifier.named(item.rule().formatName(), item.result());
    try {
      Keyring.Verdict verdict =
          keyring().verify(verifier.format(), Optional.of(item.input()), item.result(), signed);
      return verdict.lapsed()
          ? Optional.of(new VerificationException(Kind.EXPIRED, verdict.sentence()))
          : Optional.empty();
    } catch (FormatException e) {
      return e.kind() == FormatException.Kind.WRONG_KEY
          ? Optional.empty()
          : Optional.of(
              new VerificationException(
                  Kind.BAD_SIGNATURE, "NOT ACCEPTED: " + item.result() + ": " + Causes.of(e)));
    }
  }

  /** Merges the copies of each key, so that its newest expiry and every revocation count. */
  private Keyring keyring() throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (Path file : found) {
      if (Files.isRegularFile(file) && Files.isReadable(file)) {
        try {
          append(file, all);
        } catch (FormatException noKey) {
          // The directory may hold signatures too.
        }
      }
    }
    return new Keyring(all.size() == 0 ? List.of() : OpenPgpCertificate.readAll(all.toByteArray()));
  }

  private static void append(Path file, ByteArrayOutputStream all) throws IOException {
    for (OpenPgpCertificate one : OpenPgpCertificate.readAll(TextFile.bytes(file, MAX_BYTES))) {
      all.writeBytes(one.encoded());
    }
  }
}
