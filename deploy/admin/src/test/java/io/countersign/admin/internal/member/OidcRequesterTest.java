package io.countersign.admin.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OidcRequesterTest {
  @Test
  void aWildcardMustFollowTheWholeOwner() {
    assertThat(
            List.of(
                Map.of("sub", "repo:*"),
                Map.of("repository", "acme*"),
                Map.of("project_id", "12*"),
                Map.of("ref", "refs/heads/main")))
        .noneMatch(OidcRequester::namesOwner);
    assertThat(
            List.of(
                Map.of("sub", "repo:acme/*"),
                Map.of("sub", "repository_id:12:*"),
                Map.of("project_id", "12", "ref", "v*")))
        .allMatch(OidcRequester::namesOwner);
  }
}
