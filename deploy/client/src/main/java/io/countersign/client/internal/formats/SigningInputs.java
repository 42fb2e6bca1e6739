package io.countersign.client.internal.formats;

import io.countersign.client.internal.format.SignatureFormat;
import java.util.List;
import java.util.Optional;

/** Recognises, for an approver, the bytes that a format asks the ring to sign. */
public final class SigningInputs {
  private SigningInputs() {}

  /** Returns what {@link SignatureFormat#describe} says of the bytes, if any format knows them. */
  public static Optional<List<String>> describe(byte[] content) {
    return Formats.all().stream().flatMap(format -> format.describe(content).stream()).findFirst();
  }

  /** Returns the format whose description of the bytes has all of the signed file. */
  public static Optional<SignatureFormat> showingFile(byte[] content) {
    return Formats.all().stream()
        .filter(format -> format.describe(content).isPresent())
        .findFirst()
        .filter(format -> format.showsFile(content));
  }
}
