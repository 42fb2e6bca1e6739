package io.countersign.admin.internal.index;

import io.countersign.client.FormatException;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.formats.Formats;
import io.countersign.client.internal.openpgp.ClearSignedFormat;
import io.countersign.deploy.local.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A repository as its clients get it now. The approver chooses it, never the requester.
 *
 * @param files has each index at the path that it has in the approver's directory
 * @param keys the ring's keys that sign the new index; one must have signed the published one
 */
public record PublishedRepository(IndexFiles files, List<PublicKey> keys) {
  private static final List<String> SIGNATURES =
      List.of(".gpg", ".asc", ".sig", ".sign", ".minisig", ".p7s");

  public PublishedRepository {
    keys = List.copyOf(keys);
  }

  /**
   * Returns the signed content of the index at a path, or empty if none is published there.
   *
   * @throws IndexException if none of the keys has signed it
   */
  Optional<byte[]> signedIndex(String path) throws IOException {
    List<String> names = new ArrayList<>();
    if (IndexPaths.name(path).equals("Release")) {
      names.add(IndexPaths.directory(path) + "InRelease");
    }
    SIGNATURES.forEach(suffix -> names.add(path + suffix));
    Optional<byte[]> index = fetch(path);
    List<String> problems = new ArrayList<>();
    for (String name : names) {
      Optional<byte[]> signature = fetch(name);
      try {
        if (signature.isPresent()) {
          return Optional.of(verified(index, signature.get()));
        }
      } catch (FormatException e) {
        problems.add(IndexPaths.shown(name) + ": " + e.getMessage());
      }
    }
    if (index.isEmpty() && problems.isEmpty()) {
      return Optional.empty();
    }
    throw new IndexException(
        "the published %s is not signed by this key (%s): check the address of the published repository, or do without it and compare every file"
            .formatted(
                IndexPaths.shown(path),
                problems.isEmpty() ? "no signature is beside it" : String.join("; ", problems)));
  }

  private Optional<byte[]> fetch(String path) throws IOException {
    Optional<InputStream> found = files.open(path);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    try (InputStream in = found.get()) {
      byte[] content = in.readNBytes(IndexCheck.MAX_BYTES + 1);
      IndexCheck.requireSize(path, content);
      return Optional.of(content);
    }
  }

  /**
   * Verifies the published signature, and returns the index that it covers. The formats verify only
   * files, so both are written to a private directory.
   */
  private byte[] verified(Optional<byte[]> index, byte[] signature) throws IOException {
    byte[] head = Arrays.copyOf(signature, Math.min(signature.length, IndexCheck.HEAD_BYTES));
    Path folder = Files.createTempDirectory("countersign-");
    try {
      Path signed = Files.write(folder.resolve("signature"), signature);
      SignatureFormat clear = new ClearSignedFormat();
      if (clear.recognises(head)) {
        verify(clear, Optional.empty(), signed);
        return ClearSignedFormat.text(signed);
      }
      SignatureFormat format =
          Formats.all().stream()
              .filter(one -> one.isDetached() && one.recognises(head))
              .findFirst()
              .orElseThrow(() -> new FormatException("it is not a signature of a known format"));
      byte[] content = index.orElseThrow(() -> new FormatException("the index itself is missing"));
      verify(format, Optional.of(Files.write(folder.resolve("index"), content)), signed);
      return content;
    } finally {
      PrivateFiles.deleteTree(folder);
    }
  }

  private void verify(SignatureFormat format, Optional<Path> document, Path signature)
      throws IOException {
    FormatException failure = new FormatException("there is no key to verify it with");
    for (PublicKey key : keys) {
      try {
        format.verify(document, signature, key, Map.of());
        return;
      } catch (FormatException e) {
        failure = e;
      }
    }
    throw failure;
  }
}
