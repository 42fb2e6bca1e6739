package io.countersign.protocol.engine.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jna.NativeLibrary;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class SecretProcessIT {
  private static final int PR_GET_DUMPABLE = 3;

  /** The protected process: it prints what the kernel says of it. */
  public static void main(String[] none) throws IOException {
    SecretProcess.protect().forEach(System.out::println);
    Object[] question = {PR_GET_DUMPABLE, 0L, 0L, 0L, 0L};
    System.out.println(
        "dumpable " + NativeLibrary.getInstance("c").getFunction("prctl").invokeInt(question));
    System.out.println(Files.readString(Path.of("/proc/self/limits")));
    System.out.println(Files.readString(Path.of("/proc/self/status")));
    System.out.println("swap areas " + (Files.readAllLines(Path.of("/proc/swaps")).size() - 1));
  }

  @Test
  void itLeavesNoCoreFileAndItsMemoryCannotBeSwappedUnnoticed()
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(SecretProcess.JAVA_OPTIONS);
    command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of("-Xmx32m", "-cp", System.getProperty("java.class.path"), getClass().getName()));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(process.waitFor()).as(said).isZero();
    assertThat(said)
        .contains("dumpable 0")
        .containsPattern("Max core file size +0 +0")
        .containsPattern("VmLck:\\s+[1-9]|could not be locked|swap areas 0");
  }
}
