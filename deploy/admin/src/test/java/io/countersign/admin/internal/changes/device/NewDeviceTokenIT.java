package io.countersign.admin.internal.changes.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.protocol.engine.internal.token.SoftToken;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewDeviceTokenIT {
  private static final List<String> PEERS = List.of("amber");
  private static final NewDeviceToken DEFAULT = new NewDeviceToken(FirstToken.NONE, false);
  private static final NewDeviceToken PLAIN = new NewDeviceToken(FirstToken.NONE, true);

  @TempDir private Path home;

  private JoinRequest request(FirstToken token) throws IOException {
    Newcomer device = Newcomer.of(home, "opal");
    device.create(Role.DEVICE, "a.example:7000", "", Optional.empty(), token, Instant.now());
    return device.request();
  }

  @Test
  void aDeviceWithoutItsPeersTokenMustBeAccepted() throws IOException {
    JoinRequest plain = request(FirstToken.NONE);
    assertThat(new String(Json.write(plain), StandardCharsets.UTF_8)).doesNotContain("token");
    assertThatThrownBy(() -> DEFAULT.requireIn(plain, PEERS))
        .hasMessageContainingAll("amber had a token", "joining/opal", "--without token");
    assertThatThrownBy(() -> DEFAULT.requireForLocal(PEERS)).hasMessageContaining("--token URI");

    PLAIN.requireIn(plain, PEERS);
    PLAIN.requireForLocal(PEERS);
    DEFAULT.requireIn(plain, List.of());
    DEFAULT.requireForLocal(List.of());
  }

  @Test
  void aRequestNamesItsTokenAlsoWhenItIsWrittenAgain(@TempDir Path hsm) throws Exception {
    FirstToken token = new FirstToken(Optional.of(SoftToken.in(hsm).choice()), Listener.SILENT);
    JoinRequest first = request(token);
    DEFAULT.requireIn(first, PEERS);
    assertThat(request(FirstToken.NONE).words()).isEqualTo(first.words());
  }
}
