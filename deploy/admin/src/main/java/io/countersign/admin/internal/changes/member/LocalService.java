package io.countersign.admin.internal.changes.member;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.ChangeSettings;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.client.internal.Attachments;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.PartyKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.logon.UserFile;
import io.countersign.service.internal.policy.ExamplePolicy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The crypto service of {@code up --service}: one node with embedded storage, the example policy
 * and one local user. A single record adds the node, its domain, the unwrap key and the policy.
 */
public final class LocalService {
  /** The name of the node. */
  public static final String NODE = "service";

  private static final String USER =
      ExamplePolicy.USER.substring(ExamplePolicy.USER.indexOf(':') + 1);

  private final RingHome here;
  private final RingFolder folder;

  /**
   * @param here a running local ring
   */
  public LocalService(RingHome here) {
    this.here = here;
    this.folder = here.existing();
  }

  /** Returns true if the ring has a service on this machine. */
  public boolean exists() {
    return folder.nodeNames().stream()
        .anyMatch(name -> folder.node(name).role().equals(Optional.of(Role.SERVICE)));
  }

  /**
   * Enrols and installs the node, which the ring's supervisor then starts. An interrupted or
   * unapproved run can be repeated.
   */
  public ChangeResult create(Duration wait) throws IOException, InterruptedException {
    try (RingUpdater updater =
        RingUpdater.open(folder, ChangeSettings.waiting(wait), here.listener())) {
      Ring now = updater.ring();
      ServiceSettings service = ServiceSettings.withKeys(ringKey(now).stream().toList());
      List<JoinRequest> requests =
          List.of(Handover.localRequest(now, here.home(), NODE, Role.SERVICE));
      createUser();
      ServiceJoin join = new ServiceJoin(updater, service, requests, true);
      join.provideUnwrapKey(Optional.of(here.home()));
      Services.Domain domain = withPolicy(service.domain(now), updater);
      Handover.LOCAL.prepare(
          updater, here.home(), requests, List.of(), here.home(), NodeSettings.NONE);
      return join.endWith(
          updater.apply(
              ring ->
                  join.addTo(PartyChanges.addNodes(ring, requests, List.of()), ring)
                      .policy(policy -> policy.services(all -> all.with(domain))),
              "the ring has a crypto service"));
    }
  }

  /** Returns the key that the service may sign with. A ring that was made for formats has none. */
  private static Optional<String> ringKey(Ring ring) {
    return Optional.of(LocalPlan.MAIN).filter(key -> ServiceSettings.hasKey(ring, key));
  }

  /** Gives a domain the example policy, unless it has one. */
  private Services.Domain withPolicy(Services.Domain domain, RingUpdater updater)
      throws IOException, InterruptedException {
    if (!domain.policyHash().isEmpty()) {
      return domain;
    }
    String text =
        ExamplePolicy.text(
            domain.name(), ringKey(updater.ring()), updater.session().config().requester());
    if (Files.notExists(policyFile())) {
      PrivateFiles.create(policyFile(), text);
    }
    Octets content = Octets.of(text.getBytes(StandardCharsets.UTF_8));
    new Attachments(updater.session().api().connections()).put(content);
    return domain.withPolicy(content.sha256().hex(), 1);
  }

  /** Returns the service's own directory, in that of the node that is about to be installed. */
  private Path serviceFolder() throws IOException {
    return PrivateFiles.folder(Newcomer.of(here.home(), NODE).path().resolve("service"));
  }

  private void createUser() throws IOException {
    char[] password = PartyKeys.passphrase(new SecureRandom());
    try {
      Files.deleteIfExists(passwordFile(folder));
      PartyKeys.secret(passwordFile(folder), password);
      UserFile.put(serviceFolder().resolve("users"), USER, password, Set.of());
    } finally {
      Arrays.fill(password, '\0');
    }
  }

  /** Returns the file with the password of the example policy's user. */
  public static Path passwordFile(RingFolder folder) {
    return folder.clientConfig().resolveSibling("service.password");
  }

  private Path policyFile() {
    return folder.path().resolve("policy.conf");
  }

  /** Returns the lines that tell the user of a new service what to try. */
  public List<String> introduction(boolean isDefaultRing) {
    List<String> call =
        new ArrayList<>(
            List.of(
                "countersign",
                "service",
                "do",
                "encrypt",
                "--from",
                "billing",
                "--to",
                "archive",
                "--type",
                "invoice",
                "FILE"));
    if (!isDefaultRing) {
      call.addAll(List.of("--ring", here.ring()));
    }
    return List.of(
        "the service's policy is an EXAMPLE: edit %s, then run 'countersign service policy' on it"
            .formatted(policyFile()),
        "its user is %s, with the password in %s"
            .formatted(ExamplePolicy.USER, passwordFile(folder)),
        "Try it:",
        "  " + String.join(" ", call));
  }
}
