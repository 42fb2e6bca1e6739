package io.countersign.admin.internal.file;

import io.countersign.admin.AdminException;
import io.countersign.client.FormatException;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.client.internal.formats.FormatVerifier;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.evidence.ReleaseEvidence;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds a signature's entry in a {@link ReleaseEvidence}, even if the file was renamed after
 * signing, as GitHub does with spaces and macOS with accents. It looks by path first, and then by
 * the signature's digest. The entry is unverified. Thread-safe.
 */
public final class EvidenceIndex {
  /** The length of every signature is a multiple of this. */
  private static final int LENGTH_STEP = 64;

  private final ReleaseEvidence release;
  private final Set<String> paths;
  private final Map<String, String> byComposedPath = new HashMap<>();
  private final Map<String, List<String>> bySignature = new HashMap<>();

  public EvidenceIndex(ReleaseEvidence release) {
    this.release = release;
    this.paths = new TreeSet<>(release.paths());
    paths.forEach(path -> byComposedPath.put(SignedPath.composed(path), path));
  }

  /**
   * Returns the entry with this path, or else the entry of a signature that is in the file {@code
   * signature}.
   *
   * @param input the path of the signed file
   */
  public SplitEvidence get(String path, Path signature, String input) throws IOException {
    String known = paths.contains(path) ? path : byComposedPath.get(SignedPath.composed(path));
    String found = known != null ? known : pathOf(signature, "/" + input).orElse(path);
    return EvidenceFiles.checked(() -> release.get(found));
  }

  /**
   * Returns the path of the entry that records the digest of a signature in the file.
   *
   * @param hint the signed file's path. Equal files have equal signatures, so several entries may
   *     fit; the one whose path is the longest suffix of the hint is taken
   */
  Optional<String> pathOf(Path signature, String hint) throws IOException {
    List<Octets> found = signaturesIn(signature);
    Map<String, List<String>> index = bySignature();
    return found.stream()
        .flatMap(value -> index.getOrDefault(padded(value).sha256().hex(), List.of()).stream())
        .max(Comparator.comparingInt(path -> suffixLength(path, hint)));
  }

  /** Returns the signatures in a file; none if it is damaged, or can be read only once. */
  private static List<Octets> signaturesIn(Path signature) throws IOException {
    if (!Files.isRegularFile(signature)) {
      return List.of();
    }
    try {
      Optional<FormatVerifier> known = FormatVerifier.of(signature);
      return known.isEmpty()
          ? List.of(SignatureInput.read(signature, length -> length % LENGTH_STEP == 0))
          : known.get().format().signatures(Optional.empty(), signature).stream()
              .map(FoundSignature::value)
              .toList();
    } catch (AdminException | FormatException unreadable) {
      return List.of();
    }
  }

  /**
   * Scores an entry's path by its length if the hint ends with it, and otherwise by 0. A suffix
   * such as {@code #key-2}, which tells fetched entries of one name apart, does not count.
   */
  private static int suffixLength(String path, String hint) {
    String plain = SignedPath.composed(path.replaceFirst(" #[^ /]+$", ""));
    return SignedPath.composed(hint).endsWith("/" + plain) ? plain.length() : 0;
  }

  /** Restores the leading zeros that OpenPGP drops. */
  private static Octets padded(Octets value) {
    byte[] whole = new byte[value.length() + Math.floorMod(-value.length(), LENGTH_STEP)];
    System.arraycopy(value.toByteArray(), 0, whole, whole.length - value.length(), value.length());
    return Octets.of(whole);
  }

  private synchronized Map<String, List<String>> bySignature() {
    if (bySignature.isEmpty()) {
      paths.forEach(path ->
          release
              .signatureSha256(path)
              .ifPresent(digest ->
                  bySignature.computeIfAbsent(digest, first -> new ArrayList<>()).add(path)));
    }
    return bySignature;
  }
}
