package io.countersign.deploy.fuzz;

import io.countersign.agent.internal.CardParts;
import io.countersign.agent.internal.console.ConsoleParts;
import io.countersign.agent.internal.delegation.DelegationServiceParts;
import io.countersign.agent.internal.delegation.RoleParts;
import io.countersign.agent.internal.held.HeldParts;
import io.countersign.deploy.console.internal.PageParts;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.sealed.SealedParts;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.log.NodeLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Fuzzes what approvers' nodes take from cards and browsers, and the files of cards. */
public final class KeyStores {
  public static final String NODE = "agents-1";

  private KeyStores() {}

  static Map<String, Entry> parts() throws Exception {
    Path folder = ScratchFile.folder("agents");
    ScratchFile.remove(folder);
    Files.createDirectories(folder);
    Ring.Party node = People.RING.party(NODE).orElseThrow();
    LogOwner owner =
        new LogOwner(
            new NodeIdentity(NODE, node.serial()), Scene.MEMORY.identity(NODE)::sign, node::verify);
    NodeLog log = NodeLog.create(folder.resolve("log"), owner, Scene.CLOCK);
    Map<String, Entry> parts = new HashMap<>(SealedParts.parts());
    parts.putAll(HeldParts.of(folder.resolve("held"), log));
    parts.putAll(ConsoleParts.of(folder.resolve("console"), log));
    parts.put("delegation-call", DelegationServiceParts.calls(folder.resolve("desk")));
    parts.put("card-file", CardParts.file());
    parts.putAll(PageParts.parts());
    parts.putAll(DelegationServiceParts.acts(folder.resolve("acts")));
    Offers offers = new Offers();
    parts.putAll(offers.parts());
    parts.putAll(RoleParts.of(folder.resolve("roles"), offers.good()));
    return parts;
  }
}
