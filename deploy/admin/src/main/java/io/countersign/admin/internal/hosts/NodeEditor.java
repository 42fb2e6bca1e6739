package io.countersign.admin.internal.hosts;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.PinFile;
import io.countersign.agent.internal.CardLocation;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The editor of an installed node's own settings and cards. */
public record NodeEditor(RingHome here, String name) {
  /**
   * Changes the node's configuration.
   *
   * @param card a machine's card that an approvers' node is to host
   * @param pin the file with that card's PIN
   * @return true if the node is restarted
   */
  public boolean configure(NodeSettings settings, @Nullable Path card, @Nullable Path pin)
      throws IOException {
    RingHome.requireOwn(here.home());
    RingFolder.NodeFolder node = here.node(name);
    NodeConfig config = NodeConfigReader.read(node.config());
    SiteApprovers site = new SiteApprovers(here);
    site.catchUp(name);
    Ring ring = RingHome.ringOf(config);
    settings.check(ring);
    ConfigFile file = new ConfigFile(node.config());
    if (settings.console().isGiven() && site.is(name)) {
      var _ = site.addConsole(name, file);
    }
    if (config.role() == Role.AGENTS && card != null && pin != null) {
      host(ring, file, card, pin);
      settings.applyTo(file, Role.AGENTS, here.listener());
    } else if (settings.isFor(config.role()) && card == null) {
      CoordinatorStore.requireUnreplicated(config);
      settings.applyTo(file, config.role(), here.listener());
    } else {
      throw new AdminException(
          Reason.LOCAL,
          "%s has the role %s: give --card and --pin-file, --builds, --held-keys or --console for agents, --database-url for coordinator, --target for heartbeat, or --operators for satellite"
              .formatted(name, config.role().label()));
    }
    file.save();
    if (site.is(name)) {
      return site.wake(name);
    }
    boolean supervised = here.isSupervised(name);
    if (supervised) {
      here.restart(name);
    }
    return supervised;
  }

  /** Adds a card, or replaces the one of the same machine. */
  private void host(Ring ring, ConfigFile file, Path cardFile, Path pinFile) throws IOException {
    String serial = serial(cardFile, pinFile);
    String agent =
        ring.agentsAt(name).stream()
            .filter(one -> one.serial().equals(serial))
            .map(Ring.Agent::name)
            .findFirst()
            .orElseThrow(() ->
                new AdminException(
                    Reason.LOCAL,
                    "record %s registers no machine with this card at %s: run 'countersign member add FILE.enrol --node %s' first, and let this node get that record"
                        .formatted(ring.sequence(), name, name)));
    String stem = "keys/" + agent + "-" + serial.substring(0, 8);
    PrivateFiles.folder(file.folder().resolve("keys"));
    NodeSettings.copySecret(cardFile, file.folder().resolve(stem + ".card"));
    NodeSettings.copySecret(pinFile, file.folder().resolve(stem + ".pin"));
    Map<String, String> cards = file.objects("cards", "agent");
    cards.put(agent, MachineCards.entry(agent, stem));
    file.set("cards", List.copyOf(cards.values()));
  }

  private static String serial(Path cardFile, Path pinFile) {
    char[] secret = PinFile.read(pinFile);
    try (ApproverCard opened = CardLocation.of(cardFile).open("", secret)) {
      return opened.serial();
    } finally {
      Arrays.fill(secret, '\0');
    }
  }
}
