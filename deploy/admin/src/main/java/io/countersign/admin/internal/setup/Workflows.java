package io.countersign.admin.internal.setup;

import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.deploy.config.internal.SetupBlock.Ci;
import io.countersign.protocol.evidence.internal.oidc.JobCredential;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The files with which a CI system builds and signs a release. */
final class Workflows {

  /** Ends the job that collects the first round, and begins the one that collects the second. */
  private static final String MAY_READ = "permissions: {contents: read, id-token: write}";

  private static final String MAY_PUBLISH =
      """
      # A GitHub release needs contents: write. For GitHub Packages, add packages: write.
      permissions: {contents: write, id-token: write}
      """;

  /** An apt repository has its own index, whose date differs in each approver's build. */
  private static final String WITHOUT_APT = "! -path './" + ListText.APT_DIRECTORY + "/*' ";

  /** Leaves out the SQLite files, which no approver can check, and uses what every dnf unpacks. */
  private static final String DNF_INDEX =
      "createrepo_c --no-database --general-compress-type=gz signed\n";

  /** The Action carries only the files that are signed, which of an apt repository is Release. */
  private static final String APT_UPLOAD =
      """
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with: {name: %1$s, path: dist/%1$s, if-no-files-found: error, overwrite: true}
      """
          .formatted(ListText.APT_DIRECTORY);

  private static final String APT_DOWNLOAD =
      """
      # The next step fails unless the signed index covers each of these files.
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: {name: %1$s, path: signed/%1$s}
      """
          .formatted(ListText.APT_DIRECTORY);

  /** Versions before 6.0.2 drop a tag's annotation, which changes {@code git describe}. */
  private static final String CHECKOUT =
      "actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1";

  /**
   * Another pipeline can include this one. GitLab merges jobs of the same name, and has only one
   * {@code workflow}, so the jobs have uncommon names and their own rules.
   */
  private static final String GITLAB_SECOND_COMPONENT =
      """
        - component: $CI_SERVER_FQDN/$CI_PROJECT_PATH/countersign@$CI_COMMIT_SHA
          inputs: {<<: *signing, name: indexes, list: indexes.conf, after: signing.conf, from: signed, needs: [release-indexes]}
      """;

  static final String GITHUB_FILE = ".github/workflows/signed-release.yml";
  static final String GITLAB_FILE = ".gitlab-ci.yml";

  /** The place of GitLab's jobs in a project that has a pipeline of its own. */
  static final String GITLAB_INCLUDED_FILE = ".gitlab/signed-release.yml";

  private Workflows() {}

  /**
   * Returns each file's content, by its path in the repository.
   *
   * @param path of the file that has the team's own steps
   * @param formats as in {@link SetupBlock}
   */
  static Map<String, String> of(Ci ci, String path, Octets genesis, List<String> formats)
      throws IOException {
    boolean twoRounds = ListText.hasSecondRound(formats);
    boolean hasApt = formats.contains(SetupBlock.APT);
    String indexes = (formats.contains(SetupBlock.DNF) ? DNF_INDEX : "") + checksums(hasApt);
    String published = twoRounds ? "signed" : "dist and signed";
    String client = "'" + ci.client().replace("'", "''") + "'";
    return switch (ci.system()) {
      case GITHUB ->
          Map.of(
              path,
              """
              # A tag builds the release and asks the ring. Once people have approved, collect gets the signatures.
              name: Signed release
              on:
                push:
                  tags: ['v*']
              permissions: {}
              env:
                COUNTERSIGN_CLIENT_URL: %1$s
                COUNTERSIGN_CLIENT_SHA256: '%2$s'
              jobs:
                build:
                  if: startsWith(github.ref, 'refs/tags/')
                  runs-on: ubuntu-latest
                  permissions: {contents: read, id-token: write}
                  steps:
                    - uses: %3$s
                      # The build sees the same history and tags as one in an approver's clone.
                      with: {fetch-depth: 0}
                    # Your own steps, which leave the files in dist.
                    - run: make dist
              %7$s\
                    - uses: ./.github/actions/countersign
                      with: {step: ask}
                collect:
                  needs: build
              %6$s\
                      with: {step: collect, require: compared=2}
              %4$s      # Your own steps, which publish %5$s. Archive each release's evidence privately, because it names people.
                    - run: make publish
                      env: {GH_TOKEN: '${{ github.token }}'}
              """
                  .formatted(
                      client,
                      ci.clientSha256(),
                      CHECKOUT,
                      twoRounds
                          ? """
                                # Signing has changed files, so their checksums need a second approval. Make other indexes before this step.
                                - run: |
                          %s\
                                - uses: ./.github/actions/countersign
                                  with: {step: ask, list: indexes.conf, after: signing.conf, artifact: indexes}
                            publish:
                              needs: collect
                          %s\
                                  # Ends with 'verify --list' of both rounds.
                                  with: {step: collect, list: indexes.conf, after: signing.conf, artifact: indexes, require: compared=2}
                          """
                              .formatted(indexes.indent(10), collectingJob(MAY_PUBLISH, ""))
                          : "",
                      published,
                      collectingJob(twoRounds ? MAY_READ : MAY_PUBLISH, hasApt ? APT_DOWNLOAD : ""),
                      hasApt ? APT_UPLOAD.indent(6) : ""),
              ".github/actions/countersign/action.yml",
              shipped("github/action.yml"),
              ".github/actions/countersign/sign.sh",
              shipped("github/sign.sh"));
      case GITLAB ->
          Map.of(
              path,
              """
              # A tag builds the release and asks the ring. Once people have approved, start sign-collect.
              # To add this to a pipeline that you have, see docs/reference/ci-jobs.md#gitlab.
              include:
                - component: $CI_SERVER_FQDN/$CI_PROJECT_PATH/countersign@$CI_COMMIT_SHA
                  inputs: &signing
                    client-url: %s
                    client-sha256: '%s'
                    audience: %s
                    require: compared=2
                    needs: [release-build]
              %s\
              release-build:
                stage: deploy
                rules: &release [{if: $CI_COMMIT_TAG}]
                # The build sees what one in an approver's clone sees: the whole history, and no artifacts of other jobs.
                variables: {GIT_DEPTH: '0'}
                dependencies: []
                # Your own steps, which leave the files in dist.
                script: make dist
                artifacts: {paths: [dist]}
              sign-ask:
                rules: *release
              sign-collect:
                rules: *release
              %s\
              release-publish:
                stage: deploy
                rules: *release
                needs: [%s]
                # Your own steps, which publish %s. Archive each release's evidence privately, because it names people.
                script: make publish
              """
                  .formatted(
                      client,
                      ci.clientSha256(),
                      JobCredential.audience(genesis),
                      twoRounds ? GITLAB_SECOND_COMPONENT : "",
                      twoRounds
                          ? """
                          # Signing has changed files, so their checksums need a second approval. Once people have given it, start indexes-collect.
                          release-indexes:
                            stage: deploy
                            rules: *release
                            needs: [sign-collect]
                            # Make other indexes before the checksums.
                            script: |
                          %s\
                            artifacts: {paths: [signed, evidence/*.release]}
                          indexes-ask:
                            rules: *release
                          # Ends with 'verify --list' of both rounds.
                          indexes-collect:
                            rules: *release
                            needs: [sign-collect, indexes-ask]
                          """
                              .formatted(indexes.indent(4))
                          : "",
                      twoRounds ? "sign-collect, indexes-collect" : "sign-collect",
                      published),
              "templates/countersign.yml",
              shipped("gitlab/templates/countersign.yml"));
    };
  }

  private static String collectingJob(String permissions, String download) {
    return """
        runs-on: ubuntu-latest
        environment: release
    %s\
        steps:
          - uses: %s
    %s\
          - uses: ./.github/actions/countersign
    """
        .formatted(permissions.indent(4), CHECKOUT, download.indent(6));
  }

  /** Returns a file of {@code deploy/ci}, which the build puts beside this class. */
  private static String shipped(String name) throws IOException {
    try (InputStream in = Objects.requireNonNull(Workflows.class.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Completes {@code signed} with the files that signing did not change, and lists its files. */
  private static String checksums(boolean hasApt) {
    return """
    tar -C dist --dereference --exclude='*/.?*' -c . | tar -C signed --skip-old-files -x
    (cd signed && find . %s-type f -printf '%%P\\0' | LC_ALL=C sort -z | xargs -0 sha256sum --) >SHA256SUMS
    mv SHA256SUMS signed
    """
        .formatted(hasApt ? WITHOUT_APT : "");
  }
}
