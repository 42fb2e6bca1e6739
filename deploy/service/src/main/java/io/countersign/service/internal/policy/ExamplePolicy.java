package io.countersign.service.internal.policy;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;

/** The policy of a trial, in which {@link #USER} may do everything that the rules offer. */
public final class ExamplePolicy {
  public static final String USER = "local:demo";

  private ExamplePolicy() {}

  /** Returns the text, with serial 1. */
  public static String text(String domain, String ringKey) {
    try (InputStream in = ExamplePolicy.class.getResourceAsStream("example.conf")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .replace("domain = trial", "domain = " + domain)
          .replace("ring-key = main", "ring-key = " + ringKey);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the text in which a requester of the ring also has the roles of {@link #USER}.
   *
   * @param ringKey empty if the service may use no key of the ring; that rule is then a comment
   */
  public static String text(String domain, Optional<String> ringKey, String requester) {
    String text = text(domain, ringKey.orElse("KEY"));
    if (ringKey.isEmpty()) {
      text = text.replaceFirst("(?m)^  (.*)\n  (.*ring-key = )", "  # $1\n  # $2");
    }
    int roles = text.indexOf("\nroles {");
    return text.substring(0, roles)
        + text.substring(roles).replace(USER, USER + "\", \"ring:" + requester);
  }
}
