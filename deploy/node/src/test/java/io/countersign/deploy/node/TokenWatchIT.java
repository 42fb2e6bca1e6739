package io.countersign.deploy.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.engine.internal.token.SoftToken;
import io.countersign.protocol.engine.internal.token.TokenException;
import io.countersign.protocol.engine.internal.token.TokenProblem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenWatchIT {
  @Test
  void aLossIsNoticedAndSoIsTheReturn(@TempDir Path node, @TempDir Path hsm) throws Exception {
    SoftToken token = SoftToken.in(hsm);
    Protection protection = token.choice().enrol(node, "amber");
    Path file = Files.createDirectory(node.resolve("keys")).resolve(ProtectedFiles.PASSPHRASE);
    ProtectedFiles.create(file, new byte[] {'x'});
    AtomicLong now = new AtomicLong();
    AtomicLong perCall = new AtomicLong();
    TokenWatch watch =
        new TokenWatch("amber", file, protection, () -> now.addAndGet(perCall.get()));

    token.withdraw();
    watch.checkIfDue();
    assertThat(watch.state().works()).isTrue();
    now.set(Duration.ofMinutes(5).toNanos());
    watch.checkIfDue();
    assertThat(watch.state().problem()).contains(TokenProblem.ABSENT);

    token.putBack();
    assertThatThrownBy(watch::passphrase)
        .as("only the check calls a failing token")
        .matches(TokenException::caused);
    perCall.set(Duration.ofSeconds(20).toNanos());
    watch.checkIfDue();
    assertThat(watch.state().problem()).contains(TokenProblem.SLOW);
    perCall.set(0);
    try (Passphrase passphrase = watch.passphrase()) {
      assertThat(passphrase.copy()).containsExactly('x');
    }
    assertThat(watch.state().problem()).isEmpty();
  }
}
