package io.countersign.service.internal.logon;

import static io.countersign.service.internal.logon.Fixtures.NOW;
import static io.countersign.service.internal.logon.Fixtures.PASSWORD;
import static io.countersign.service.internal.logon.Fixtures.PEER;
import static io.countersign.service.internal.logon.Fixtures.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.service.internal.policy.Caller;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalLogonTest {
  @TempDir Path folder;

  @Test
  void aUserLogsOnUntilRemovedWhateverEditorSavedTheFile() throws IOException {
    Path file = folder.resolve("users");
    Authenticator local = Fixtures.authenticator(folder, "local.users-file = users");
    assertThat(UserFile.put(file, "billing", PASSWORD.toCharArray(), Set.of("senders"))).isTrue();
    Fixtures.write(file, "\ufeff# users\r\n" + Files.readString(file).replace("\n", " \r\n"));

    assertThat(local.byPassword(PEER, "local:billing", PASSWORD.toCharArray()))
        .isEqualTo(new Caller("local:billing", Set.of("local:senders"), 1));
    assertFails("logon-failed", () -> local.byPassword(PEER, "local:billing", new char[] {'x'}));
    for (String name : List.of("billing", "ldap:billing", "ring:billing", "local:billing\n")) {
      assertFails("logon-failed", () -> local.byPassword(PEER, name, PASSWORD.toCharArray()));
    }
    assertThat(UserFile.remove(file, "billing")).isTrue();
    assertFails(
        "logon-failed", () -> local.byPassword(PEER, "local:billing", PASSWORD.toCharArray()));
  }

  @Test
  void aDamagedLineIsNamedAndANameCannotAddALine() throws IOException {
    Path file = folder.resolve("users");
    assertThatThrownBy(() -> UserFile.put(file, "a\nb", PASSWORD.toCharArray(), Set.of()))
        .isInstanceOf(IllegalArgumentException.class);
    Fixtures.write(file, "\nbilling:secret\n");

    assertThatThrownBy(() -> UserFile.read(file))
        .hasMessageContaining("line 2")
        .hasMessageNotContaining("secret");
  }

  @Test
  void failuresSlowOneAddressWithoutLockingOutAnother() {
    Authenticator local = Fixtures.authenticator(folder, "local.users-file = users");
    for (int i = 0; i < 5; i++) {
      assertFails("logon-failed", () -> local.byPassword(PEER, "local:billing", new char[0]));
    }

    assertFails("throttled", () -> local.byPassword(PEER, "LOCAL:Billing", new char[0]));
    assertFails(
        "logon-failed", () -> local.byPassword(Fixtures.peer(2), "local:billing", new char[0]));
  }

  @Test
  void budgetsCoverManyNamesAndManyAddressesAndRefill() {
    Throttle throttle = new Throttle();
    for (int i = 0; i < 50; i++) {
      throttle.failed(PEER.address(), "local:user" + i, NOW);
      throttle.failed(Fixtures.peer(10 + i).address(), "local:billing", NOW);
    }
    InetAddress other = Fixtures.peer(2).address();

    assertThat(throttle.delay(PEER.address(), "local:new", NOW)).isPositive();
    assertThat(throttle.delay(other, "local:new", NOW)).isZero();
    assertThat(throttle.delay(other, "local:billing", NOW)).isEqualTo(Duration.ofSeconds(10));
    assertThat(throttle.delay(other, "local:billing", NOW.plusSeconds(10))).isZero();
  }

  @Test
  void aMalformedBodyIsNotQuoted() {
    for (String body : List.of("{\"password\": hunter2}", "null", "[]", "{\"name\":\"a\"}", " ")) {
      assertThatThrownBy(() -> Credentials.parse(body.getBytes(StandardCharsets.UTF_8)))
          .hasMessage(Failures.malformed().getMessage())
          .hasNoCause();
    }
  }
}
