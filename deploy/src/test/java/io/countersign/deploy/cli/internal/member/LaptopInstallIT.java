package io.countersign.deploy.cli.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.LaptopRecords;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Ring;
import org.junit.jupiter.api.Test;

/** The advice after a laptop has installed its welcome file. */
class LaptopInstallIT {
  @Test
  void aLaptopsPartiesAreNotSentToSystemd() {
    Ring ring = new LaptopRecords().founded();
    assertThat(Laptop.of("ada").parties())
        .noneMatch(party -> InstallCommand.isStartedByHand(ring, party));
  }
}
