package io.countersign.admin.internal.approving;

import io.countersign.admin.internal.file.ReleasePaths;
import io.countersign.client.FileFormat;
import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.formats.Formats;
import io.countersign.client.internal.formats.RebuiltResult;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.bouncycastle.util.BigIntegers;

/**
 * The requester's results of a release's previous round, which an approver puts into {@code signed}
 * below their own build. An index has the hashes of these files, and no approver can build them. So
 * one counts if it is exactly what that round makes of the approver's copy, as {@code verify
 * --list} requires. The requester decides whether a request names a previous round, so that
 * directory is theirs in every batch. {@link IndexFollower} says which indexes in it may stand in
 * for a copy. Not thread-safe.
 */
final class EarlierResults {
  static final String DIRECTORY = "signed";

  /** The options that change a result, and that no request states. */
  private static final Set<String> FLAGS =
      Set.of("binary", "pem", "bundle", "add-signature", "no-attributes");

  /** A rule may name its results freely, so the entries with the most similar paths are tried. */
  private static final int MOST_TRIED = 20;

  private static final int LONGEST_RAW_BYTES = 2048;

  private static final Pattern PLAIN_END = Pattern.compile("[\\p{L}\\p{M}\\p{N}_./+-]*+\\z");

  private final Path top;
  private final List<PreviousRound.Entry> entries;
  private final ReleasePaths tree = new ReleasePaths();
  private final Map<Path, String> hashes = new HashMap<>();

  /**
   * @param top the real path of the approver's directory
   */
  EarlierResults(Path top, List<PreviousRound.Entry> entries) {
    this.top = top;
    this.entries = entries.stream().filter(entry -> entry.request().subject() != null).toList();
  }

  /** Returns the results below an approver's directory, if it has any. */
  static Optional<EarlierResults> in(Path directory, List<PreviousRound.Entry> entries)
      throws IOException {
    return areIn(directory)
        ? Optional.of(new EarlierResults(directory.toRealPath(), entries))
        : Optional.empty();
  }

  static boolean areIn(Path directory) {
    return Files.isDirectory(directory.resolve(DIRECTORY));
  }

  Path directory() {
    return top.resolve(DIRECTORY);
  }

  /** Returns true if a file is in that directory, however its path is spelled. */
  boolean holds(Path file) throws IOException {
    return file.startsWith(directory()) || file.toRealPath().startsWith(directory().toRealPath());
  }

  /**
   * Returns the requester's file at a path, if they put no punctuation of their own into it. A line
   * of checksums could otherwise be a shell's command too. Its content is not checked.
   */
  Optional<Path> find(String path) throws IOException {
    String start = PLAIN_END.matcher(path).replaceFirst("");
    return start.isEmpty() || beginsOwnPath(start) ? find(directory(), path) : Optional.empty();
  }

  private boolean beginsOwnPath(String start) throws IOException {
    int slash = start.lastIndexOf('/');
    String name = ReleasePaths.name(start.substring(slash + 1));
    for (Path folder : slash < 0 ? List.of(top) : tree.find(top, start.substring(0, slash))) {
      if (!holds(folder)
          && tree.children(folder).keySet().stream().anyMatch(own -> own.startsWith(name))) {
        return true;
      }
    }
    return false;
  }

  private Optional<Path> find(Path root, String path) throws IOException {
    return tree.find(root, path).stream().filter(Files::isRegularFile).findFirst();
  }

  /**
   * Returns true if the requester's file at a path is the signed form of the approver's copy at
   * that path, or else a detached signature of one of their copies.
   */
  boolean isResult(String path) throws IOException {
    Path result = find(path).orElseThrow();
    Optional<Path> own = find(top, path);
    for (PreviousRound.Entry entry : own.isPresent() ? madeFrom(own.get()) : near(path)) {
      Optional<Path> input = own.isPresent() ? own : find(top, SignedPath.orName(entry.request()));
      if (input.isPresent()
          && subject(entry).sha256().equals(sha256(input.get()))
          && isResult(entry, input.get(), result)) {
        return true;
      }
    }
    return false;
  }

  private List<PreviousRound.Entry> madeFrom(Path copy) throws IOException {
    String sha256 = sha256(copy);
    return entries.stream()
        .filter(entry -> embeds(entry) && subject(entry).sha256().equals(sha256))
        .toList();
  }

  private List<PreviousRound.Entry> near(String path) {
    char[] wanted = path.toCharArray();
    IdentityHashMap<PreviousRound.Entry, Integer> shared = new IdentityHashMap<>();
    entries.forEach(entry ->
        shared.put(
            entry, Arrays.mismatch(wanted, SignedPath.orName(entry.request()).toCharArray())));
    return entries.stream()
        .filter(entry -> !embeds(entry))
        .sorted(Comparator.comparing(shared::get, Comparator.reverseOrder()))
        .limit(MOST_TRIED)
        .toList();
  }

  private boolean isResult(PreviousRound.Entry entry, Path input, Path result) throws IOException {
    SigningRequest request = entry.request();
    SigningKey key = entry.signer();
    Optional<SignatureFormat> format = Formats.named(subject(entry).format());
    if (format.isEmpty()) {
      return Files.size(result) <= LONGEST_RAW_BYTES
          && entry.matches(input)
          && isRawSignature(request, key, input, Octets.of(Files.readAllBytes(result)));
    }
    try {
      Optional<Path> document = Optional.of(input).filter(_ -> !format.get().embeds());
      var _ = format.get().verify(document, result, key.publicKey(), subject(entry).parameters());
      for (FoundSignature found : format.get().signatures(document, result)) {
        RebuiltResult rebuilt = new RebuiltResult(key, request, padded(found.value(), key));
        for (FileFormat options : variants(format.get())) {
          if (isSame(rebuilt, options, input, result)) {
            return entry.matches(input);
          }
        }
      }
      return false;
    } catch (FormatException notOfThisEntry) {
      return false;
    }
  }

  private static boolean isRawSignature(
      SigningRequest request, SigningKey key, Path input, Octets signature) throws IOException {
    Optional<Octets> message =
        key.publicKey() instanceof RSAPublicKey
            ? Optional.empty()
            : Optional.of(Octets.of(Files.readAllBytes(input)));
    return new ToBeSigned(
            request.name(),
            request.purpose(),
            request.algorithm(),
            request.size(),
            request.dochash(),
            message)
        .isSignedBy(key.publicKey(), signature);
  }

  private static boolean isSame(RebuiltResult rebuilt, FileFormat options, Path input, Path result)
      throws IOException {
    try {
      rebuilt.requireSame(options, input, result);
      return true;
    } catch (FormatException differs) {
      return false;
    }
  }

  /** Returns the format with each combination of its flags. */
  private static List<FileFormat> variants(SignatureFormat format) {
    List<FileFormat> all = new ArrayList<>(List.of(FileFormat.named(format.name())));
    for (String flag : format.parameters()) {
      if (FLAGS.contains(flag)) {
        all.addAll(all.stream().map(one -> one.withOption(flag, "true")).toList());
      }
    }
    return all;
  }

  /**
   * Pads an RSA signature to the length of the modulus. OpenPGP stores it without its leading
   * zeros.
   */
  private static Octets padded(Octets value, SigningKey key) {
    int length =
        key.publicKey() instanceof RSAPublicKey rsa
            ? BigIntegers.getUnsignedByteLength(rsa.getModulus())
            : 0;
    return value.length() >= length
        ? value
        : Octets.of(
            BigIntegers.asUnsignedByteArray(length, new BigInteger(1, value.toByteArray())));
  }

  private static boolean embeds(PreviousRound.Entry entry) {
    return Formats.named(subject(entry).format()).filter(SignatureFormat::embeds).isPresent();
  }

  private static FileSubject subject(PreviousRound.Entry entry) {
    return Objects.requireNonNull(entry.request().subject());
  }

  private String sha256(Path copy) throws IOException {
    String hash = hashes.get(copy);
    if (hash == null) {
      hash = DocumentDigests.hash("SHA-256", copy).hex();
      hashes.put(copy, hash);
    }
    return hash;
  }
}
