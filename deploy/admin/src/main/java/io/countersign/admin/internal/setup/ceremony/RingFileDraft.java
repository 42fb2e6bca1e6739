package io.countersign.admin.internal.setup.ceremony;

import com.typesafe.config.ConfigUtil;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the ring file of {@code ring init}, the HOCON description of the ring that a ceremony will
 * create. It holds the code that is common to rings of sites and rings of laptops.
 *
 * @param folder the directory in which the file will lie
 * @param relative true if paths below that directory are to be written relative to it
 */
record RingFileDraft(Path folder, boolean relative) {
  static final String HEADING = "No ring file was written";

  /** Produces the text of a ring file. */
  interface Text {
    String of(RingFileDraft draft) throws IOException;
  }

  /**
   * An entry of the list {@code people}.
   *
   * @param enrolment the path of the enrolment request, quoted for HOCON
   */
  record Person(String name, String enrolment) {
    String line() {
      return "  { name = %s, enrolment = %s }".formatted(word(name), enrolment);
    }
  }

  /**
   * Checks the text as a ceremony would, and only then writes it.
   *
   * @return a plan of the ring
   * @throws ConfigException listing all problems
   */
  static Plan write(OutputFile output, Text content, Clock clock)
      throws IOException, InterruptedException {
    Path folder = output.stagingFolder().toRealPath();
    byte[] text =
        content.of(new RingFileDraft(folder, output.isFile())).getBytes(StandardCharsets.UTF_8);
    Path draft = FileAccess.temporaryFile(folder);
    Plan plan;
    try {
      plan = PlanFile.read(Files.write(draft, text), clock);
    } catch (ConfigException e) {
      throw new ConfigException(
          String.valueOf(e.getMessage()).replace("No ring can be created with " + draft, HEADING));
    } finally {
      Files.deleteIfExists(draft);
    }
    // Not for the group to change, whatever the umask: the ceremony would refuse such a file.
    output.writePrivately(Octets.of(text));
    return plan;
  }

  /** Reads the enrolment requests, and adds a problem for each that cannot be used. */
  List<Person> people(List<Path> enrolments, ProblemList problems) throws IOException {
    List<Person> people = new ArrayList<>();
    for (Path file : enrolments) {
      if (Files.exists(file) && !Files.isRegularFile(file)) {
        problems.add(file + " is not a regular file, and the ceremony reads it again: name one");
        continue;
      }
      try {
        String name = EnrolmentFile.read(file).name();
        Path real = file.toRealPath();
        Path shown = relative && real.startsWith(folder) ? folder.relativize(real) : real;
        people.add(new Person(name, ConfigUtil.quoteString(shown.toString())));
      } catch (ConfigException | EvidenceException e) {
        problems.add(String.valueOf(e.getMessage()));
      }
    }
    return people;
  }

  /** Adds a problem if the text cannot be the name of a ring or a key. */
  static void checkName(String name, ProblemList problems) {
    if (!Name.isValid(name)) {
      problems.add("'" + Name.printable(name) + "' is no name: use 1 to 32 of a-z, 0-9 and '-'");
    }
  }

  /** Returns a name as a HOCON value, quoted if it could be read as a number, a boolean or null. */
  static String word(String name) {
    return name.matches("(?!true|false|null)[a-z][a-z0-9-]*") ? name : ConfigUtil.quoteString(name);
  }
}
