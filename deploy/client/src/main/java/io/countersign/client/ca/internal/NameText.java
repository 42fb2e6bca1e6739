package io.countersign.client.ca.internal;

import java.util.Map;
import javax.security.auth.x500.X500Principal;

/** Writes a distinguished name as in RFC 4514, with keywords where the JDK would print hex. */
public final class NameText {
  private static final Map<String, String> KEYWORDS =
      Map.of(
          "1.2.840.113549.1.9.1", "EMAILADDRESS",
          "2.5.4.4", "SURNAME",
          "2.5.4.5", "SERIALNUMBER",
          "2.5.4.12", "T",
          "2.5.4.42", "GIVENNAME");

  private NameText() {}

  public static String of(X500Principal name) {
    return name.getName(X500Principal.RFC2253, KEYWORDS);
  }
}
