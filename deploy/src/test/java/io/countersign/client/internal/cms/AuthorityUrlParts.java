package io.countersign.client.internal.cms;

import io.countersign.client.FormatException;
import io.countersign.client.internal.http.WebAddress;
import io.countersign.deploy.fuzz.Part;

/** The fuzz target for a time-stamping authority's URL and its redirect. It connects nowhere. */
public final class AuthorityUrlParts {
  private AuthorityUrlParts() {}

  public static Part redirected() {
    return Part.text(
            text -> {
              String[] lines = text.split("\n", 2);
              Part.accepted(
                  TimestampClient.address(lines[0])
                      .redirected(lines[lines.length - 1])
                      .map(WebAddress::toString)
                      .isPresent());
            },
            "https://ada:p%40ss@tsa.test:8443/a?b\n../c",
            "http://tsa.test\nhttps://[2001:db8::1]/")
        .refusing(FormatException.class);
  }
}
