package io.countersign.client.internal.format;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** A detached format that can be made without the document: {@link #attach} reads no input. */
public interface FromDigest extends SignatureFormat {
  /** The input of a caller that has no document. */
  Path NO_INPUT = Path.of("");

  /**
   * The input that the ring must sign.
   *
   * @param suffix follows the document's name in the request's name
   * @param afterDocument true if the whole document comes before the bytes
   * @param parameters those of the subject
   */
  record Input(
      String suffix,
      String purpose,
      boolean afterDocument,
      Octets bytes,
      Map<String, String> parameters) {
    public Input(String suffix, String purpose, boolean afterDocument, Octets bytes) {
      this(suffix, purpose, afterDocument, bytes, Map.of());
    }
  }

  /** Returns what {@link #prepare} would have signed, for a document with this digest. */
  Input signingInput(Octets digest, FormatOptions options) throws IOException;
}
