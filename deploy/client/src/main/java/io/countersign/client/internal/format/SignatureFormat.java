package io.countersign.client.internal.format;

import io.countersign.client.FormatException;
import io.countersign.client.internal.Prepared;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A standard signature format, made in two halves between which days may pass. Inputs are regular
 * files of any size. Methods throw {@link FormatException} for what they reject.
 */
public interface SignatureFormat {
  /** Returns the value of {@code sign --as}. */
  String name();

  /** Returns the name of the default output for an input's name. */
  String output(String input);

  /** Returns the name of the default output, for a format in which it depends on the options. */
  default String output(String input, Map<String, String> parameters) {
    return output(input);
  }

  /** Returns the names of the options that it takes; {@code certificate} stands for the chain. */
  Set<String> parameters();

  /**
   * Returns true if the result is a signed copy of the input, all of which {@link #verify} checks.
   */
  default boolean embeds() {
    return false;
  }

  /** Returns the usual name of such a copy. */
  static String signedCopy(String input) {
    return input.replaceFirst("(\\.[A-Za-z]+)?$", "-signed$1");
  }

  /** Returns false if different files can give the same signed bytes, as a signed copy does. */
  default boolean coversEveryByte() {
    return !embeds();
  }

  /**
   * Reads from a verified result what {@link #attach} needs to write it again.
   *
   * @param signature the ring's signature in it
   * @throws FormatException if a part does not verify, with a clause whose subject is the result
   */
  default AttachedParts attachedParts(Path result, FormatOptions given, Octets signature)
      throws IOException {
    return AttachedParts.NONE;
  }

  /**
   * The function from a file to the signed bytes, for the signer and for everyone who compares a
   * copy. It uses no clock and no network.
   *
   * @throws FormatException if the file is damaged, or not of this format
   * @throws Terms.Unusable if the terms are not this format's
   */
  Derived derive(Path file, Terms terms) throws IOException;

  /** Checks the input and the options, and returns what {@link #derive} makes of them. */
  Prepared prepare(Path input, FormatOptions options) throws IOException;

  /**
   * Tries whatever in {@link #attach} could fail, before anybody is asked to approve.
   *
   * @param folder takes temporary files
   */
  default void rehearse(Path input, FormatOptions options, Path folder) throws IOException {}

  /**
   * Checks an input's size, before anything reads the input.
   *
   * @throws FormatException if the format holds no file so large
   */
  default void requireSize(Path input) throws IOException {}

  /** Writes the result. The input and the options are those of {@link #prepare}. */
  void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, OutputStream out)
      throws IOException;

  /** As the other overload, into an empty file that is not published yet. */
  default void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, Path staged)
      throws IOException {
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(staged))) {
      attach(input, options, prepared, signature, out);
    }
  }

  /** Returns true if a file that begins with these bytes (at most 64 KiB) is in this format. */
  boolean recognises(byte[] head);

  /** Returns true if such a file may be in this format, when the caller names the format. */
  default boolean admits(byte[] head) {
    return recognises(head);
  }

  /**
   * Verifies a file that {@link #recognises} accepts.
   *
   * @param document absent if the user named only the signed file
   * @param parameters the format's own options
   * @return what was verified, such as {@code good CMS signature (RSASSA-PSS-SHA256)}
   */
  String verify(
      Optional<Path> document, Path signature, PublicKey key, Map<String, String> parameters)
      throws IOException;

  /**
   * Returns every signature in a file that {@link #admits} accepts, so that its request can be
   * found.
   *
   * @param document may be absent even if the format {@link #isDetached}
   */
  List<FoundSignature> signatures(Optional<Path> document, Path signature) throws IOException;

  /** Returns true if {@link #verify} needs the document. */
  default boolean isDetached() {
    return false;
  }

  /**
   * Tells an approver what signing these bytes would produce, if they are a signing input of this
   * format. The first line is a title without text from the bytes. Lines directly after it that
   * begin with {@code warning: } are warnings, and the rest is untrusted text. It never throws.
   */
  Optional<List<String>> describe(byte[] signingInput);

  /**
   * Returns true if the description of these bytes has all of the signed file, and no mere hash.
   */
  default boolean showsFile(byte[] signingInput) {
    return false;
  }

  /**
   * Returns the parameters of a subject that the requester chooses. The rest come from the file.
   */
  default Set<String> choices() {
    return Set.of();
  }

  /**
   * Reads the {@link #choices} of a request without a subject, so that {@link #derive} can rebuild
   * its bytes. Returns nothing if the request cannot be in this format.
   *
   * @param named has the parameters that the request's name states
   * @throws Terms.Unusable if the enclosed bytes are of this format's kind, but not of its making
   */
  default Optional<Map<String, String>> choicesIn(Terms named) throws IOException {
    return named.enclosed().isEmpty() || describe(named.bytes()).isPresent()
        ? Optional.of(named.parameters())
        : Optional.empty();
  }

  /** Returns why no copy confirms the choices with which {@link #derive} made a request's bytes. */
  default Optional<String> objection(Terms terms) {
    return Optional.empty();
  }

  /** Returns true if the signed bytes name the key by its OpenPGP fingerprint. */
  default boolean isOpenPgp() {
    return false;
  }

  /**
   * Returns false if a file over 1 MiB can be approved without a copy, as scripts for earlier
   * releases do.
   */
  default boolean needsCopyIfLarge(Map<String, String> stated) {
    return true;
  }
}
