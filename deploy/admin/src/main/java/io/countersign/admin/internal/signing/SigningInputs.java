package io.countersign.admin.internal.signing;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.Leftovers;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.client.FileFormat;
import io.countersign.client.FormatException;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.formats.FormatVerifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Separates the files to sign from those that an earlier run of the same command wrote. Such a file
 * has the name that the command derives from another argument, and the form that it writes there.
 */
public record SigningInputs(SignatureTargets targets, Optional<FileFormat> format) {
  private static final int ED25519_BYTES = 64;
  private static final int MIN_RSA_BYTES = 256;
  private static final int MAX_RSA_BYTES = 1024;

  /** Returns the arguments to sign, in their order, and reports each of the others. */
  public List<String> among(List<String> arguments, Listener listener) throws IOException {
    if (arguments.size() < 2) {
      return arguments;
    }
    // The second pass keeps a.sig.sig: the result a.sig is not signed, so it has no result itself.
    List<String> certain = without(arguments, writtenFor(arguments));
    List<String> inputs = without(arguments, writtenFor(certain));
    Set<String> kept = Set.copyOf(inputs);
    arguments.stream()
        .filter(one -> !kept.contains(one))
        .forEach(one -> listener.progress("left out " + one + ": it is an output of this command"));
    return inputs;
  }

  private static List<String> without(List<String> arguments, Set<Path> written)
      throws IOException {
    List<String> others = new ArrayList<>();
    for (String argument : arguments) {
      if (!written.contains(entry(argument))) {
        others.add(argument);
      }
    }
    return others;
  }

  private Set<Path> writtenFor(List<String> inputs) throws IOException {
    Set<Path> written = new HashSet<>();
    Set<Path> results = new HashSet<>();
    for (String input : inputs) {
      String name = targets.name(new DocumentSource(input), format);
      Path itself = entry(input);
      Path pending = entry(name + PendingFile.SUFFIX);
      if (!itself.equals(pending) && Leftovers.isPending(pending)) {
        written.add(pending);
      }
      Path result = entry(name);
      if (!itself.equals(result) && hasFormOfResult(result)) {
        results.add(result);
      }
      Path evidence = entry(SignatureOutput.evidenceName(name));
      if (targets.evidence() && Leftovers.isEvidence(evidence)) {
        results.add(evidence);
      }
    }
    // Unless it resumes a request, --force must not replace a file that the user named.
    if (!targets.force() || !written.isEmpty()) {
      written.addAll(results);
    }
    if (targets.isDirectory() && Files.isDirectory(Path.of(targets.output()))) {
      written.add(entry(targets.output()));
    }
    return written;
  }

  /** Checks only the form. {@link FileJob#requireWritable} verifies, once the key is known. */
  private boolean hasFormOfResult(Path file) throws IOException {
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) || !Files.isReadable(file)) {
      return false;
    }
    long size = Files.size(file);
    if (format.isEmpty()) {
      return size == ED25519_BYTES || (size >= MIN_RSA_BYTES && size <= MAX_RSA_BYTES);
    }
    try {
      var _ = FormatVerifier.named(format.get().name(), file);
      return size > 0;
    } catch (FormatException e) {
      return false;
    }
  }

  private static Path entry(String name) throws IOException {
    return Leftovers.entry(Path.of(name));
  }
}
