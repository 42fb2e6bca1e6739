package io.countersign.deploy.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CounterReservationTest {
  @Test
  void theNextLifeBeginsAboveWhateverWasCounted(@TempDir Path folder) throws IOException {
    CounterReservation first = CounterReservation.beside(folder.resolve("log"));
    assertThat(first.reserved()).isZero();
    long ahead = 2_000_000_000_000L;
    for (long counter = ahead; counter < ahead + 100_000; counter += 1_000) {
      first.reserve(counter);
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
      while (first.reserved() < counter + 30_000 && System.nanoTime() < end) {
        Thread.onSpinWait();
      }
      assertThat(CounterReservation.beside(folder.resolve("log")).reserved())
          .isGreaterThan(counter);
    }

    Files.writeString(folder.resolve("counters"), "x");
    assertThatIOException().isThrownBy(() -> CounterReservation.beside(folder.resolve("log")));
  }
}
