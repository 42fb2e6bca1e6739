package io.countersign.deploy.doctor.internal;

import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.protocol.engine.EngineReport;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.internal.NativeFolder;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.internal.io.FreeSpace;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Checks the machine's arithmetic engine and free disk space. */
final class MachineCheck {
  private static final String FIRST_ENGINE = "openssl";
  private static final long MEBI = 1024 * 1024;

  /** Below this, audit log writes are about to fail, which halts a node. */
  private static final long LEAST_FREE = 64 * MEBI;

  private static final long LITTLE_FREE = 1024 * MEBI;

  private MachineCheck() {}

  /**
   * @param folder a directory on the disk that the nodes write to
   */
  static Diagnosis of(Path folder) {
    return Diagnoses.group("machine", List.of(engine(folder), disk(folder)));
  }

  private static Diagnosis engine(Path folder) {
    NativeFolder.choose(folder);
    EngineReport first = Engines.report().get(0);
    if (first.usable()) {
      return Diagnoses.good(
          "arithmetic",
          first.name()
              + ", "
              + first.reason()
              + (Sodium.isUsable()
                  ? ""
                  : "; without libsodium, so no share of an Ed25519 key loads"));
    }
    return Diagnoses.of(
        "arithmetic",
        Verdict.NOTE,
        FIRST_ENGINE
            + " is not usable ("
            + first.reason()
            + "): a device starts only if its node.conf names another engine, whose timing can leak the shares");
  }

  /** Checks the free space of the disk that has a directory. */
  static Diagnosis disk(Path folder) {
    try {
      long free = FreeSpace.of(folder);
      String text = free / MEBI + " MiB are free for " + folder;
      if (free < LEAST_FREE) {
        return Diagnoses.wrong(
            "disk",
            text
                + ": a node that cannot write its audit log or its journal stops; free some space");
      }
      return Diagnoses.of("disk", free < LITTLE_FREE ? Verdict.NOTE : Verdict.GOOD, text);
    } catch (IOException e) {
      return Diagnoses.wrong("disk", folder + " cannot be inspected: " + Causes.of(e));
    }
  }
}
