package io.countersign.protocol.internal.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that content counts as an OpenSSH certificate only if it has one reading. */
class SshCertificateTest {
  private static final Octets KEY = Octets.of(SshEncoding.key(Ed25519Keys.of(Point.BASE.encode())));
  private static final byte[] CONTENT = of(List.of("ada", "deploy")).encode();

  private static SshCertificate of(List<String> principals) {
    return new SshCertificate(
        KEY.sha256(),
        KEY,
        7,
        false,
        "id",
        principals,
        1,
        2,
        Map.of("force-command", "true"),
        Map.of("permit-pty", ""),
        KEY);
  }

  @Test
  void refusesPrincipalsThatCouldMeanOthers() {
    for (List<String> principals :
        List.of(List.<String>of(), List.of(""), List.of("ada,root"), List.of("root\0"))) {
      assertThatThrownBy(() -> of(principals)).isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void refusesCutAndLongerContent() {
    assertThat(ContentKind.of(CONTENT)).isEqualTo(ContentKind.SSH);
    for (int length = 36; length < CONTENT.length + 9; length++) {
      byte[] other = Arrays.copyOf(CONTENT, length);
      assertThat(ContentKind.ofSigningInput(other)).contains(ContentKind.SSH);
      assertThat(ContentKind.of(other) == ContentKind.SSH).isEqualTo(length == CONTENT.length);
    }
  }

  @Test
  void noMutationReadsAsTheOriginal() {
    Random random = new Random(1);
    for (int round = 0; round < Integer.getInteger("countersign.fuzz", 5000); round++) {
      byte[] mutated = CONTENT.clone();
      mutated[random.nextInt(mutated.length)] ^= (byte) (1 + random.nextInt(255));
      if (ContentKind.of(mutated) == ContentKind.SSH) {
        assertThat(SshCertificate.parse(mutated)).isNotEqualTo(SshCertificate.parse(CONTENT));
      }
    }
  }
}
