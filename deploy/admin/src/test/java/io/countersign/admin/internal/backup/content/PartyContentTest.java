package io.countersign.admin.internal.backup.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartyContentTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void aBackupHasAccountsAfterTheLogButNoHeldKeysOrInvitations(@TempDir Path cold)
      throws IOException {
    for (String name : List.of("log", "vault", "web")) {
      Files.createDirectory(folder.resolve(name), FileAccess.privateDirectory(folder));
    }
    for (String name :
        List.of(
            "ring.jws",
            "id.pem",
            "ecdh.pem",
            "tls.p12",
            "pass",
            "vault/a.key",
            "web/ada.account",
            "web/ada.staged",
            "web/0a.invitation",
            "web/chain.pem",
            "web/key.pem",
            "log/1")) {
      DurableFiles.create(folder.resolve(name), new byte[] {'x'});
    }
    Files.createSymbolicLink(folder.resolve("log/archive"), cold);
    Files.createFile(cold.resolve("log-000002.jsonl"));
    Files.createFile(cold.resolve("a.key"));

    Path conf =
        Files.writeString(
            folder.resolve("node.conf"),
            """
            version = 1, ring = local, node = vault, role = agents, cards = [], log = log
            record { file = ring.jws, sha256 = "%s" }
            listen { host = "127.0.0.1", port = 25520 }
            identity = id.pem, agreement = ecdh.pem
            tls { keystore = tls.p12, passphrase-file = pass }
            held-keys { listen { host = "127.0.0.1", port = 7443 }, folder = vault }
            console {
              url = "https://localhost:8443", listen { host = "127.0.0.1", port = 8443 }, folder = web
              api = [{ coordinator = coordinator-1, host = "127.0.0.1", port = 8440 }]
              certificate = web/chain.pem, key = web/key.pem
            }
            """
                .formatted("0".repeat(64)));

    List<String> names = new ArrayList<>();
    PartyContent.of(conf, NodeConfigReader.read(conf)).visit((name, content) -> names.add(name));

    assertThat(names)
        .contains(
            "log/1",
            "log/archive/log-000002.jsonl",
            "keys/console-chain.pem",
            "keys/console-key.pem")
        .containsSubsequence("log/1", "console/ada.staged", "console/ada.account")
        .noneMatch(name -> name.endsWith("a.key") || name.endsWith(".invitation"));
  }

  @Test
  void aCoordinatorsBackupHasItsJournalButNoRaftState() throws IOException {
    for (String name :
        List.of("log", "journal", "journal/raft", "journal/raft-copy", "journal/set-aside")) {
      Files.createDirectory(folder.resolve(name), FileAccess.privateDirectory(folder));
    }
    for (String name :
        List.of(
            "ring.jws",
            "id.pem",
            "ecdh.pem",
            "tls.p12",
            "pass",
            "journal/events.journal",
            "journal/replicated",
            "journal/raft/id",
            "journal/raft-copy/a",
            "journal/set-aside/events.journal")) {
      DurableFiles.create(folder.resolve(name), new byte[] {'x'});
    }

    Path conf =
        Files.writeString(
            folder.resolve("node.conf"),
            """
            version = 1, ring = local, node = first, role = coordinator, log = log
            record { file = ring.jws, sha256 = "%s" }
            listen { host = "127.0.0.1", port = 25520 }
            identity = id.pem, agreement = ecdh.pem
            tls { keystore = tls.p12, passphrase-file = pass }
            coordinator { api { host = "127.0.0.1", port = 25521 }, journal = journal, vote-deadline = 2 s }
            """
                .formatted("0".repeat(64)));

    List<String> names = new ArrayList<>();
    PartyContent.of(conf, NodeConfigReader.read(conf)).visit((name, content) -> names.add(name));

    assertThat(names)
        .filteredOn(name -> name.startsWith("journal/"))
        .containsExactlyInAnyOrder("journal/", "journal/events.journal", "journal/replicated");
  }
}
