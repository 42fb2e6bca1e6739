package io.countersign.protocol.engine.internal.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A SoftHSM token in a directory of its own. */
public record SoftToken(Path folder) {
  public static final String PIN = "pin-7391";
  static final String MODULE = "/usr/lib/softhsm/libsofthsm2.so";

  public static SoftToken in(Path folder) throws IOException, InterruptedException {
    assumeTrue(Boolean.getBoolean("countersign.ci") || Files.exists(Path.of(MODULE)));
    Path tokens = Files.createDirectories(folder.resolve("tokens"));
    Files.writeString(folder.resolve("conf"), "directories.tokendir = " + tokens + "\n");
    SoftToken token = new SoftToken(folder);
    token.run("softhsm2-util --init-token --free --label t --so-pin 8765 --pin " + PIN);
    return token;
  }

  void tool(String arguments) throws IOException, InterruptedException {
    run("pkcs11-tool --module " + MODULE + " --login " + arguments);
  }

  void run(String command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command.split(" ", -1));
    builder.environment().putAll(environment());
    assertThat(builder.start().waitFor()).as(command).isZero();
  }

  private Map<String, String> environment() {
    return Map.of("SOFTHSM2_CONF", folder.resolve("conf").toString());
  }

  public TokenChoice choice() {
    return new TokenChoice(
        new Token(MODULE, Map.of("token", "t"), "", environment()),
        PIN.getBytes(StandardCharsets.UTF_8),
        line -> {});
  }

  public void withdraw() throws IOException {
    Files.move(folder.resolve("tokens"), folder.resolve("away"));
  }

  public void putBack() throws IOException {
    Files.move(folder.resolve("away"), folder.resolve("tokens"));
  }
}
