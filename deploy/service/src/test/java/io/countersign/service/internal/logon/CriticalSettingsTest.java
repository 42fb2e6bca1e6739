package io.countersign.service.internal.logon;

import static io.countersign.service.internal.logon.Fixtures.NOW;
import static io.countersign.service.internal.logon.Fixtures.PASSWORD;
import static io.countersign.service.internal.logon.Fixtures.PEER;
import static io.countersign.service.internal.logon.Fixtures.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.config.ConfigBlocks;
import io.countersign.service.internal.audit.AuditSettings;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.PolicyReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CriticalSettingsTest {
  private static final String LDAP =
      "ldap { urls = [\"ldaps://127.0.0.1:1\"], user-base = \"o=a\" }\n";
  @TempDir Path folder;
  private Policy policy = policy("");

  private static Policy policy(String terms) {
    return PolicyReader.parse(
        "domain = test, serial = 1, rules = [], dual-control {" + terms + "}");
  }

  private CriticalSettings settings(String logon, String audit) {
    return new CriticalSettings(
        Fixtures.config(folder, logon),
        ConfigBlocks.read("audit", audit, folder, AuditSettings::read).entry(),
        () -> policy.dualControl());
  }

  private void approve(CriticalSettings settings) {
    policy = policy(String.join("\n", settings.report().uncontrolled()));
    assertThat(settings.report())
        .isEqualTo(new CriticalSettings.Report(List.of(), List.of(), List.of()));
  }

  private static Caller logOn(CriticalSettings settings, String name) {
    return new Authenticator(settings, any -> Optional.empty(), Clock.fixed(NOW, ZoneOffset.UTC))
        .byPassword(PEER, name, PASSWORD.toCharArray());
  }

  @Test
  void aChangedUserWaitsForApprovalAndOthersGoOn() throws IOException {
    Path users = folder.resolve("users");
    UserFile.put(users, "ada", PASSWORD.toCharArray(), Set.of());
    UserFile.put(users, "bo", PASSWORD.toCharArray(), Set.of("readers"));
    CriticalSettings settings = settings("local.users-file = users", "");
    approve(settings);
    Fixtures.write(users, Files.readString(users).replace("readers", "writers"));

    assertFails("denied", () -> logOn(settings, "local:bo"));
    assertThat(settings.report().problems()).singleElement().asString().contains("bo in writers");
    assertThat(logOn(settings, "local:ada").name()).isEqualTo("local:ada");
    UserFile.put(users, "ada", PASSWORD.toCharArray(), Set.of());
    assertFails("denied", () -> logOn(settings, "local:ada"));
  }

  @Test
  void aChangedModuleIsOffButItsTimeoutIsFree() {
    approve(settings(LDAP, ""));
    assertThat(settings(LDAP + "ldap.timeout = 1s", "").report().problems()).isEmpty();
    for (String change : List.of("ldap.user-attribute = cn", "ldap.group-base = \"o=b\"")) {
      assertThatThrownBy(() -> settings(LDAP + change, "").requireModule("ldap"))
          .hasMessageContaining("does not approve");
    }
  }

  @Test
  void aChangedOrRemovedCollectorStopsCalls() {
    String syslog = "syslog { host = 127.0.0.1, port = 1 }\n";
    approve(settings("", syslog));
    assertThat(settings("", syslog).objection(policy)).isEmpty();
    for (String other : List.of("", syslog + "syslog.port = 2", syslog + "syslog.tls = false")) {
      assertFails("sealed", () -> settings("", other).require(policy));
    }
  }

  @Test
  void mistakesInTheBlockAreRefused() {
    Map.of(
            "users = [ada]",
            "is no entry",
            "syslog = []",
            "would seal",
            "user = []",
            "unknown setting")
        .forEach((terms, why) -> assertThatThrownBy(() -> policy(terms)).hasMessageContaining(why));
  }
}
