package io.countersign.protocol.evidence;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON form of a requester's rights, in which only {@code oidc} may be absent. */
final class RequesterForm {
  private final String name;
  private final String person;
  private final List<String> keys;
  @JsonProperty @Nullable OidcIdentity oidc;

  @JsonCreator
  RequesterForm(
      @JsonProperty("name") String name,
      @JsonProperty("person") String person,
      @JsonProperty("keys") List<String> keys) {
    this.name = name;
    this.person = person;
    this.keys = keys;
  }

  AccessPolicy.Requester requester() {
    return new AccessPolicy.Requester(name, person, keys, oidc);
  }
}
