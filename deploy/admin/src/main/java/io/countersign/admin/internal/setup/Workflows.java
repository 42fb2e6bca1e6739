package io.countersign.admin.internal.setup;

import io.countersign.deploy.config.internal.SetupBlock.Ci;
import io.countersign.protocol.evidence.internal.oidc.JobCredential;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;

/** The files with which a CI system builds and signs a release. */
final class Workflows {
  private static final String GITHUB =
      """
      # A tag builds the release and asks the ring. Once people have approved, collect gets the signatures.
      name: Signed release
      on:
        push:
          tags: ['v*']
      permissions: {contents: read, id-token: write}
      env:
        COUNTERSIGN_CLIENT_URL: %1$s
        COUNTERSIGN_CLIENT_SHA256: '%2$s'
      jobs:
        build:
          runs-on: ubuntu-latest
          steps:
            - uses: %3$s
            # Your own steps, which leave the files in dist.
            - run: make dist
            - uses: ./.github/actions/countersign
              with: {step: ask}
        collect:
          needs: build
          runs-on: ubuntu-latest
          environment: release
          steps:
            - uses: %3$s
            - uses: ./.github/actions/countersign
              with: {step: collect, require: compared=2}
            # Your own steps, which publish dist and signed. Keep evidence private, because it names people.
            - run: make publish
      """;

  private static final String CHECKOUT =
      "actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0";

  private static final String GITLAB =
      """
      # A tag builds the release and asks the ring. Once people have approved, start sign-collect.
      workflow:
        rules: [{if: $CI_COMMIT_TAG}]
      include:
        - component: $CI_SERVER_FQDN/$CI_PROJECT_PATH/countersign@$CI_COMMIT_SHA
          inputs:
            client-url: %s
            client-sha256: '%s'
            audience: %s
            require: compared=2
            needs: [build]
      build:
        # Your own steps, which leave the files in dist.
        script: make dist
        artifacts: {paths: [dist]}
      publish:
        stage: deploy
        needs: [sign-collect]
        # Your own steps, which publish dist and signed. Keep evidence private, because it names people.
        script: make publish
      """;

  private Workflows() {}

  /** Returns the path of the file that has the team's own steps. */
  static String path(Ci ci) {
    return switch (ci.system()) {
      case GITHUB -> ".github/workflows/signed-release.yml";
      case GITLAB -> ".gitlab-ci.yml";
    };
  }

  /** Returns each file's content, by its path in the repository. */
  static Map<String, String> of(Ci ci, Octets genesis) throws IOException {
    String client = "'" + ci.client().replace("'", "''") + "'";
    return switch (ci.system()) {
      case GITHUB ->
          Map.of(
              path(ci),
              GITHUB.formatted(client, ci.clientSha256(), CHECKOUT),
              ".github/actions/countersign/action.yml",
              shipped("github/action.yml"),
              ".github/actions/countersign/sign.sh",
              shipped("github/sign.sh"));
      case GITLAB ->
          Map.of(
              path(ci),
              GITLAB.formatted(client, ci.clientSha256(), JobCredential.audience(genesis)),
              "templates/countersign.yml",
              shipped("gitlab/templates/countersign.yml"));
    };
  }

  /** Returns a file of {@code deploy/ci}, which the build puts beside this class. */
  private static String shipped(String name) throws IOException {
    try (InputStream in = Objects.requireNonNull(Workflows.class.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
