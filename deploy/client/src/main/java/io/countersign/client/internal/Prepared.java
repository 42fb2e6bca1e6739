package io.countersign.client.internal;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The first half of making a signed file.
 *
 * @param state what the second half needs besides the signature; it is stored in a public file
 * @param parameters the format's, until they are put into the subject of the bytes
 */
public record Prepared(
    ToBeSigned toBeSigned, Map<String, String> state, Map<String, String> parameters) {
  /** A text in the state that the key signs next, appended to its first signature. */
  public static final String COMMENT = "trusted-comment";

  /** The parameters in the subject of that second request. */
  public static final Map<String, String> COMMENT_PART = Map.of("part", "comment");

  /** The key in the state of a sentence that the requester should read. */
  public static final String NOTICE = "notice";

  /** The key in the state of the signing time. */
  public static final String TIME = "signing-time";

  public Prepared {
    state = Map.copyOf(state);
    parameters = Map.copyOf(parameters);
  }

  public Prepared(ToBeSigned toBeSigned, Map<String, String> state) {
    this(toBeSigned, state, Map.of());
  }

  public Prepared(ToBeSigned toBeSigned) {
    this(toBeSigned, Map.of());
  }

  public Prepared withState(Map<String, String> other) {
    return new Prepared(toBeSigned, other, parameters);
  }

  /**
   * Returns the bytes to be signed.
   *
   * @throws FormatException if only their digest was kept
   */
  public byte[] content() {
    return toBeSigned.content().orElseThrow(() -> lacks("the bytes to be signed")).toByteArray();
  }

  /**
   * Returns one value of the state.
   *
   * @throws FormatException if it is missing
   */
  public String state(String name) {
    return Optional.ofNullable(state.get(name)).orElseThrow(() -> lacks(name));
  }

  /** Returns the second message of a format that signs its first signature with a comment. */
  public ToBeSigned comment(Octets signature) {
    byte[] text = state(COMMENT).getBytes(StandardCharsets.UTF_8);
    byte[] message =
        ByteBuffer.allocate(signature.length() + text.length)
            .put(signature.asBuffer())
            .put(text)
            .array();
    ToBeSigned bytes =
        ToBeSigned.of(
            "trusted comment of " + toBeSigned.name(),
            toBeSigned.purpose(),
            toBeSigned.algorithm(),
            message);
    if (toBeSigned.subject().isEmpty()) {
      return bytes;
    }
    FileSubject file = toBeSigned.subject().get();
    Map<String, String> stated = new HashMap<>(file.parameters());
    stated.keySet().retainAll(Set.of(SignedPath.DIRECTORY));
    stated.putAll(COMMENT_PART);
    return bytes.withSubject(with(file, stated));
  }

  /**
   * Returns a copy whose subject also states the file's directory.
   *
   * @throws IllegalArgumentException if the subject cannot hold it
   */
  public Prepared inDirectory(String directory) {
    if (!SignedPath.isDirectory(directory)) {
      throw new IllegalArgumentException(
          "a name has a space at one end, or a character that could mislead approvers");
    }
    FileSubject file = toBeSigned.subject().orElseThrow();
    Map<String, String> stated = new HashMap<>(file.parameters());
    stated.put(SignedPath.DIRECTORY, directory);
    return new Prepared(toBeSigned.withSubject(with(file, stated)), state, parameters);
  }

  private static FileSubject with(FileSubject file, Map<String, String> stated) {
    return new FileSubject(file.name(), file.size(), file.sha256(), file.format(), stated);
  }

  public Instant time() {
    try {
      return Instant.parse(state(TIME));
    } catch (DateTimeParseException e) {
      throw new FormatException("the .pending file has no valid time: delete it to ask again");
    }
  }

  private static FormatException lacks(String what) {
    return new FormatException("the .pending file lacks " + what + ": delete it to start again");
  }
}
