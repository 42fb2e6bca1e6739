package io.countersign.admin.internal.setup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.admin.internal.signing.openpgp.KeyDirectory;
import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.minisign.MinisignFormat;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes the public files that a team commits to its repository after the set-up: the connection
 * file, the signing list, the CI workflow and the public keys. A file that exists is never
 * replaced, so a repeated set-up keeps the team's edits.
 */
public record ProjectFiles(Path directory, SetupBlock setup) {
  static final String CONNECTION = KeyDirectory.CONNECTION;
  static final String LIST = KeyDirectory.LIST;
  static final String INDEXES = "indexes.conf";
  private static final String KEYS = KeyDirectory.KEYS;
  private static final Pattern AUDIENCE = Pattern.compile("countersign:[0-9a-f]{64}");

  static String certificate(String key) {
    return KEYS + "/" + key + ".pem";
  }

  /**
   * Returns the path of a key's offer to the master key. It is not published, so it is not in keys.
   */
  static String offer(String key) {
    return key + "-offer.asc";
  }

  /** Returns the path of a key's public file in the form that its verifiers read. */
  static String publicFile(FormatGroup group, String key) {
    return KEYS
        + "/"
        + key
        + switch (group) {
          case OPENPGP -> ".asc";
          case CMS -> ".csr";
          case SSHSIG, MINISIGN -> ".pub";
          case DSSE, JWS, RAW -> ".pem";
        };
  }

  /**
   * Refuses a directory with the files of another ring, which would otherwise be kept as this
   * one's.
   *
   * @param genesis the hash that identifies the ring; empty if the ring does not exist yet
   */
  public void requireFreeFor(Optional<Octets> genesis) throws IOException {
    if (has(CONNECTION)
        && genesis.equals(Optional.of(ConnectionFile.read(path(CONNECTION)).genesis()))) {
      return;
    }
    List<String> names = new ArrayList<>(List.of(CONNECTION));
    for (FormatGroup group : setup.groups()) {
      String key = RecommendedRing.keyName(group);
      names.add(publicFile(group, key));
      if (group == FormatGroup.CMS) {
        names.add(certificate(key));
      } else if (group == FormatGroup.OPENPGP) {
        names.add(offer(key));
      }
    }
    // GitLab's pipeline names the ring, as its tokens' audience.
    if (setup.ci().isPresent()) {
      names.add(workflow(setup.ci().get()));
    }
    List<String> foreign =
        names.stream().filter(this::has).map(name -> path(name).toString()).toList();
    if (!foreign.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          "these files may be of another ring, since %s does not name this one: %s. Move them away, or work in another directory"
              .formatted(path(CONNECTION), String.join(", ", foreign)));
    }
  }

  /** Returns the path of the file that has the release's jobs. */
  String workflow(SetupBlock.Ci ci) throws IOException {
    return switch (ci.system()) {
      case GITHUB -> Workflows.GITHUB_FILE;
      case GITLAB ->
          has(Workflows.GITLAB_INCLUDED_FILE)
                  || (has(Workflows.GITLAB_FILE) && !pipelineNamesARing())
              ? Workflows.GITLAB_INCLUDED_FILE
              : Workflows.GITLAB_FILE;
    };
  }

  /** Returns true if GitLab's pipeline asks a ring. Its comments may be in any encoding. */
  private boolean pipelineNamesARing() throws IOException {
    return AUDIENCE
        .matcher(Files.readString(path(Workflows.GITLAB_FILE), StandardCharsets.ISO_8859_1))
        .find();
  }

  Path path(String name) {
    return directory.resolve(name).normalize();
  }

  boolean has(String name) {
    return Files.exists(path(name));
  }

  OutputFile output(String name) throws IOException {
    Files.createDirectories(path(name).toAbsolutePath().resolveSibling(""));
    return OutputFile.of(
        OutputFile.derived(path(name).toString()), OutputFile.Existing.KEEP, List.of());
  }

  void add(String name, Octets content) throws IOException, InterruptedException {
    if (!has(name)) {
      output(name).write(content);
    }
  }

  void add(String name, String text) throws IOException, InterruptedException {
    add(name, Octets.of(text.getBytes(StandardCharsets.UTF_8)));
  }

  /**
   * Writes the files that need no signature. The connection file is first, since it shows which
   * ring the others belong to.
   */
  void write(Ring ring, ConnectionFile connection, Map<FormatGroup, String> keys)
      throws IOException, InterruptedException {
    add(CONNECTION, connection.text());
    add(LIST, ListText.of(setup.formats(), keys));
    if (ListText.hasSecondRound(setup.formats())) {
      add(INDEXES, ListText.ofIndexes(setup.formats(), keys));
    }
    if (setup.ci().isPresent()) {
      SetupBlock.Ci ci = setup.ci().get();
      for (var file : Workflows.of(ci, workflow(ci), ring.genesis(), setup.formats()).entrySet()) {
        add(file.getKey(), file.getValue());
      }
    }
    for (var entry : keys.entrySet()) {
      Ring.KeySet key = ring.key(entry.getValue()).orElseThrow();
      String name = publicFile(entry.getKey(), key.name());
      switch (entry.getKey()) {
        case SSHSIG -> add(name, SshEncoding.line(key.verificationKey()) + " " + key.name() + "\n");
        case MINISIGN -> add(name, MinisignFormat.keyFile(SigningKey.of(ring, key)));
        case DSSE, JWS, RAW -> add(name, PublicKeyFile.pem(key));
        case OPENPGP, CMS -> {} // The key signs these files itself.
      }
    }
  }

  /** Returns the steps between these files and the team's first release. */
  List<String> leftToDo(ConnectionFile connection, Map<FormatGroup, String> keys)
      throws IOException {
    List<String> steps = new ArrayList<>();
    String codeSigningKey = keys.get(FormatGroup.CMS);
    if (codeSigningKey != null && !has(certificate(codeSigningKey))) {
      steps.add(
          "Have your CA certify %s for code signing, and save the certificate and its chain as %s."
              .formatted(
                  path(publicFile(FormatGroup.CMS, codeSigningKey)),
                  path(certificate(codeSigningKey))));
    }
    steps.add("Check that the patterns in " + path(LIST) + " fit your files.");
    if (setup.ci().isEmpty()) {
      return steps;
    }
    SetupBlock.Ci ci = setup.ci().get();
    steps.add(
        "Put your own steps in place of 'make dist' and 'make publish' in %s."
            .formatted(path(workflow(ci))));
    if (setup.formats().contains(SetupBlock.DNF)) {
      steps.add("Install createrepo_c in the job that runs it.");
    }
    if (ci.system() == SetupBlock.CiSystem.GITLAB) {
      steps.add(
          (workflow(ci).equals(Workflows.GITLAB_FILE)
                      ? "If the project has a %s already, keep it, and save the new one as %s. Then add '- local: %2$s' to the 'include' of yours."
                      : "Add '- local: %2$s' to the 'include' of your %1$s.")
                  .formatted(Workflows.GITLAB_FILE, Workflows.GITLAB_INCLUDED_FILE)
              + " Its 'stages', if any, must have 'deploy', and its 'workflow' must allow tags.");
    }
    steps.add(
        "Commit these files to %s. If it has a file of the same name, merge the two."
            .formatted(ci.repository()));
    steps.add(
        "Let the runners reach %s, through your VPN or a proxy: see docs/reference/ci-jobs.md#hosted-runners."
            .formatted(
                connection.coordinators().stream()
                    .map(coordinator -> coordinator.api().toString())
                    .collect(Collectors.joining(", "))));
    steps.addAll(
        switch (ci.system()) {
          case GITHUB ->
              List.of(
                  "Give the repository's environment 'release' a required reviewer, so that the later jobs wait for the approvals."
                      + (ci.issuer().endsWith("/_services/token")
                          ? " Enterprise Server also needs older artifact actions: see docs/reference/ci-jobs.md#github."
                          : ""),
                  "Let a ruleset restrict who creates, updates and deletes tags, because the jobs of every tag can ask.");
          case GITLAB ->
              List.of("Protect the release tags, because the ring refuses the jobs of others.");
        });
    steps.add(
        "Push a tag such as v1.0, and give your users the public keys in " + path(KEYS) + ".");
    return steps;
  }
}
