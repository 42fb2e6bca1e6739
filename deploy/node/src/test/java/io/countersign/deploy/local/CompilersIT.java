package io.countersign.deploy.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Role;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CompilersIT {
  @ParameterizedTest
  @EnumSource(Compilers.class)
  void javaKnowsEveryOptionAndBigIntegerGetsNone(Compilers compilers) throws Exception {
    List<String> command = new ArrayList<>(compilers.options(Role.DEVICE, "openssl"));
    command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-version");

    assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    assertThat(command.contains("-XX:TieredStopAtLevel=1")).isEqualTo(compilers != Compilers.both);
    assertThat(compilers.options(Role.DEVICE, "java")).isEmpty();
  }
}
