package io.countersign.deploy.cli.internal.terminal;

import io.countersign.deploy.ceremony.Records;
import io.countersign.deploy.ceremony.RoomScript;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Plan;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reports the success of a ceremony. */
public final class CeremonyResult {

  /** The next step after the ceremony of a ring of laptops. */
  public static final String FIRST_MEETING =
      "Before anybody leaves, hold the first meeting, which needs every laptop: countersign key meeting start";

  private CeremonyResult() {}

  /** Prints what the ceremony created, and the next command to run. */
  public static void report(Path home, Plan plan, boolean json) {
    Path records = Records.folder(home, plan);
    if (json) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("ring", plan.ring());
      result.put("folder", RingFolder.of(home, plan.ring()).path().toString());
      result.put("records", records.toString());
      Console.json(result);
    } else if (plan.addsKeys()) {
      Console.say(
          "the devices have their shares. Have the keys added to the ring's record: "
              + Shell.line("countersign", "key", "add", records.resolve("transcript").toString()));
    } else {
      Console.say(
          "ring " + plan.ring() + " is created. Its transcript and certificates: " + records);
      Console.say(
          "Start it: "
              + Shell.line("countersign", "up", "--home", home.toString(), "--ring", plan.ring()));
      advice(home, plan).forEach(Console::say);
    }
  }

  /** Returns what to tell the organizer about the approvers of a new ring. */
  public static List<String> advice(Path home, Plan plan) {
    List<String> lines = new ArrayList<>(RoomScript.warnings(plan));
    if (!plan.access().policy().people().isEmpty()) {
      lines.add(
          "Give each person this public file, with which their card connects: "
              + Records.connection(home, plan));
    }
    if (Boolean.TRUE.equals(plan.access().recommended())) {
      lines.add(
          "Once the nodes run, finish the set-up on the requester's machine, with the ring file: countersign ring ceremony table ring.conf");
    }
    return lines;
  }
}
