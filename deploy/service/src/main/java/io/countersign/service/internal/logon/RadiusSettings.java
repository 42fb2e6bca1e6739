package io.countersign.service.internal.logon;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.Section;
import io.countersign.service.internal.policy.DualControl;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The block {@code logon.radius}.
 *
 * @param timeout the wait for one answer
 * @param attempts how often a request is sent to each server
 */
record RadiusSettings(
    List<Endpoint> servers, Path secretFile, String nasIdentifier, Duration timeout, int attempts) {
  static RadiusSettings read(Section radius, ProblemList problems) {
    List<Endpoint> servers = new ArrayList<>();
    for (String text : radius.texts("servers")) {
      try {
        servers.add(Endpoint.parse(text));
      } catch (IllegalArgumentException e) {
        problems.add("logon.radius.servers: " + e.getMessage());
      }
    }
    if (servers.isEmpty()) {
      problems.add("logon.radius.servers names no usable server: add one as \"HOST:1812\"");
    }
    int attempts = radius.has("attempts") ? radius.number("attempts") : 2;
    if (attempts < 1 || attempts > 5) {
      problems.add("logon.radius.attempts must be 1 to 5, got " + attempts);
    }
    String identifier = radius.text("nas-identifier", "countersign");
    if (!identifier.matches("[ -~]{1,64}")) {
      problems.add("logon.radius.nas-identifier must have 1 to 64 ASCII characters");
    }
    return new RadiusSettings(
        List.copyOf(servers),
        LogonConfig.secret(radius, "secret-file", problems),
        identifier,
        LogonConfig.timeout(radius),
        attempts);
  }

  /** Leaves out the secret, which readers of the policy could otherwise guess offline. */
  String entry() {
    return DualControl.entry("radius " + servers, List.of(), nasIdentifier);
  }
}
