package io.countersign.deploy.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordChainIT {
  @Test
  void readsARecordThatConsentsFollow(@TempDir Path folder) throws IOException {
    TestRing made = TestRing.shared(2, 3);
    Ring ring = made.freshRing();
    Files.writeString(folder.resolve("ring.jws"), made.text());
    Path records = Files.createDirectory(folder.resolve("records"));
    Files.writeString(records.resolve("000001.jws"), new TestPeople(made).upgrade(ring, 6) + "~00");

    assertThat(RecordChain.read(folder, new ArrayList<>()).last().hash())
        .isEqualTo(ring.hash().hex());
  }
}
