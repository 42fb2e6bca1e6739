package io.countersign.sheets.internal.documents;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.text.MarkedText;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Reviews plain documents, and JSON Web Signatures. */
public final class TextReview {
  private TextReview() {}

  public static Review of(byte[] bytes, Page page) {
    Optional<String> text = decoded(bytes);
    if (text.isEmpty()) {
      return page.finish(
          "binary", "binary data, " + bytes.length + " bytes: compare its digest", List.of());
    }
    preview(text.get(), page);
    long lines = text.get().lines().count();
    return page.finish("text", "text, " + Plural.count(lines, "line"), List.of());
  }

  /** Reviews content whose kind is a JWS, so that its header is known to be base64url. */
  public static Review jws(byte[] bytes, Page page) {
    String[] parts = new String(bytes, StandardCharsets.ISO_8859_1).split("\\.", 3);
    String header = new String(Base64.getUrlDecoder().decode(parts[0]), StandardCharsets.UTF_8);
    page.field("header", header);
    Optional<String> payload = payload(parts[1]);
    if (payload.isPresent()) {
      page.note("payload, decoded:");
      preview(payload.get(), page);
    }
    if (payload.isEmpty() || header.contains("b64") || header.contains("\\u")) {
      // The header may declare that the payload is not encoded (RFC 7797).
      page.note("payload, as it stands:");
      int start = parts[0].length() + 1;
      preview(new String(bytes, start, bytes.length - start, StandardCharsets.UTF_8), page);
    }
    return page.finish("jws", "a JSON Web Signature or token", List.of());
  }

  private static Optional<String> payload(String base64url) {
    try {
      return decoded(Base64.getUrlDecoder().decode(base64url));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static void preview(String text, Page page) {
    page.text(text);
    if (text.replace("\r\n", "")
        .codePoints()
        .anyMatch(point -> point != '\n' && point != '\t' && Name.isControl(point))) {
      page.warn("the text has control or invisible characters, shown as <U+....>");
    }
  }

  private static Optional<String> decoded(byte[] bytes) {
    try {
      ByteBuffer utf8 = ByteBuffer.wrap(MarkedText.toUtf8("the text", bytes));
      return Optional.of(StandardCharsets.UTF_8.newDecoder().decode(utf8).toString())
          .filter(text -> text.indexOf('\0') < 0);
    } catch (IOException notText) {
      return Optional.empty();
    }
  }
}
