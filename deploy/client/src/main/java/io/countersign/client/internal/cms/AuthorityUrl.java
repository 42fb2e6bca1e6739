package io.countersign.client.internal.cms;

import io.countersign.client.internal.http.WebAddress;
import java.net.URL;
import java.util.Optional;

/** The address of a time-stamping authority. */
record AuthorityUrl(WebAddress address) {
  static AuthorityUrl parse(String text) {
    return new AuthorityUrl(WebAddress.parse("--timestamp-url", text));
  }

  Optional<AuthorityUrl> redirected(String location) {
    return address.redirected(location).map(AuthorityUrl::new);
  }

  URL url() {
    return address.url();
  }

  Optional<String> authorization() {
    return address.authorization();
  }

  @Override
  public String toString() {
    return address.toString();
  }
}
