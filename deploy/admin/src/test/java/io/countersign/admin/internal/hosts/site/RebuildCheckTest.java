package io.countersign.admin.internal.hosts.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.engine.internal.token.Token;
import io.countersign.protocol.engine.internal.token.TokenChoice;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RebuildCheckTest {
  private final TestRing made = TestRing.shared(2, 3);
  private final TestPeople people = new TestPeople(made);
  private final Ring ring = made.freshRing();
  private final List<String> lines = new ArrayList<>();
  @TempDir private Path home;

  private void backUp(String device) {
    if (ring.formatVersion() < 6) {
      people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
      people.upgrade(ring, 6);
    }
    List<Custody.Custodian> cards =
        Stream.of("ada", "bo")
            .map(
                name -> new Custody.Custodian(name, Octets.of(people.agreement(name).spki()).hex()))
            .toList();
    Custody.Copy copy = CopyEntries.renewing(ring, device, 2, cards);
    people.take(ring, RingChange.of(ring).custody(all -> all.with(copy)));
  }

  private void keepFiles() throws IOException {
    RingFolder.NodeFolder node = RingFolder.of(home, ring.name()).node("device-1");
    Files.createFile(Files.createDirectories(node.path()).resolve(Protection.FILE));
    Files.createFile(node.config());
  }

  private String rebuild(boolean withToken, String stopped) {
    lines.clear();
    new RebuildCheck(
            ring,
            RingFolder.of(home, ring.name()),
            node -> !node.name().equals(stopped),
            lines::add)
        .run(List.of(ring.party("device-1").orElseThrow()), withToken);
    return String.join("\n", lines);
  }

  @Test
  void oneOfTwoStoppedDevicesIsRestoredInstead() throws IOException {
    backUp("device-1");
    assertThat(rebuild(true, "device-2")).contains("WARNING: too few");
    keepFiles();
    assertThatThrownBy(() -> rebuild(true, "device-2"))
        .hasMessageContainingAll("backup restore device-1", "--replace --token URI");
    assertThat(rebuild(true, ""))
        .contains("cannot be undone", "--via COMMAND")
        .doesNotContain("too few");
  }

  @Test
  void aTokenIsNotDroppedUnasked() throws IOException {
    keepFiles();
    assertThatThrownBy(() -> rebuild(false, ""))
        .hasMessageContainingAll("had a token", "--without token");
    assertThat(rebuild(true, "")).doesNotContain("WARNING");
  }

  @Test
  void theAdvisedTokenIsAcceptedWhileTheNodesThatUseItAreStillHere() throws IOException {
    Token named = new Token("/no/module.so", Map.of(), "", Map.of());
    FirstToken token =
        new FirstToken(Optional.of(new TokenChoice(named, new byte[4], lines::add)), lines::add);
    RebuildCheck check =
        new RebuildCheck(ring, RingFolder.of(home, ring.name()), node -> true, lines::add);
    assertThatThrownBy(() -> check.requireUse(token, List.of(Role.HEARTBEAT)))
        .hasMessageContaining("makes none");

    keepFiles();
    check.requireUse(token, List.of(Role.DEVICE, Role.HEARTBEAT));
    check.requireUse(FirstToken.NONE, List.of(Role.HEARTBEAT));
    assertThat(lines).isEmpty();
    for (Role role : List.of(Role.HEARTBEAT, Role.COORDINATOR, Role.SERVICE)) {
      check.requireUse(token, List.of(role));
    }
    assertThat(lines).hasSize(3).allMatch(line -> line.contains("--token is not used"));
  }
}
