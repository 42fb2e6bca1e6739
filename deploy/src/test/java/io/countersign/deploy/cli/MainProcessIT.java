package io.countersign.deploy.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.deploy.local.JavaCommand;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Behaviour that only a process of its own shows: its standard output and its default locale. */
@Timeout(180)
class MainProcessIT {
  /** Prints numbered lines and needs no ring. */
  private static final List<String> PRINTING =
      List.of("ring", "ceremony", "plan", "docs/examples/ring.conf");

  @Test
  void aClosedPipeEndsACommandQuietly() throws Exception {
    // The command starts when its input ends, and by then its output has no reader.
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", "read -r go; exec \"$@\"", "sh");
    builder.command().addAll(JavaCommand.brief(128, PRINTING));
    Process process = builder.start();
    process.getInputStream().close();
    process.getOutputStream().close();

    assertThat(text(process.getErrorStream().readAllBytes())).doesNotContain("countersign:");
    assertThat(process.waitFor()).isZero();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aFullDiskIsAnError() throws Exception {
    Process process =
        new ProcessBuilder(JavaCommand.brief(128, PRINTING))
            .redirectOutput(new File("/dev/full"))
            .start();

    assertThat(text(process.getErrorStream().readAllBytes())).contains("could not be written");
    assertThat(process.waitFor()).isEqualTo(1);
  }

  @Test
  void theDefaultLocaleDoesNotChooseTheDigits() throws Exception {
    List<String> command = JavaCommand.brief(128, PRINTING);
    command.addAll(1, List.of("-Duser.language=ar", "-Duser.country=EG"));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();

    assertThat(text(process.getInputStream().readAllBytes()))
        .contains("1")
        .doesNotContainPattern("[\u0660-\u0669]");
    assertThat(process.waitFor()).isZero();
  }

  /** Either library would double the time of the command. */
  @Test
  void verifyingABareSignatureLoadsNeitherPicocliNorBouncyCastle(@TempDir Path folder)
      throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(1024);
    KeyPair pair = generator.generateKeyPair();
    Signature signer = Signature.getInstance("SHA256withRSA");
    signer.initSign(pair.getPrivate());
    Path file = Files.createFile(folder.resolve("empty"));
    Path signature = Files.write(folder.resolve("signature"), signer.sign());
    Path key =
        Files.writeString(
            folder.resolve("key"), PublicKeyFile.pem("PUBLIC KEY", pair.getPublic().getEncoded()));
    List<String> command =
        JavaCommand.brief(
            128,
            List.of(
                "verify", file.toString(), signature.toString(), "--public-key", key.toString()));
    command.add(1, "-Xlog:class+load");
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();

    assertThat(text(process.getInputStream().readAllBytes()).lines())
        .anyMatch(line -> line.contains(".VerifyCommand "))
        .noneMatch(line -> line.contains(" picocli.") || line.contains(" org.bouncycastle."));
    assertThat(process.waitFor()).isZero();
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
