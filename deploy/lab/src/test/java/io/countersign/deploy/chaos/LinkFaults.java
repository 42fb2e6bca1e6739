package io.countersign.deploy.chaos;

import io.countersign.deploy.chaos.FaultInjector.ActiveFault;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks with {@code ping} that each network fault has its stated effect, and none once undone.
 * {@code chaos-2-processes.sh} runs it in a private network namespace. Argument: an empty
 * directory.
 */
public final class LinkFaults {
  private static final Pattern LOSS = Pattern.compile("([0-9.]+)% packet loss");
  private static final Pattern TIME = Pattern.compile("= [0-9.]+/([0-9.]+)/");

  private final Hosts hosts;
  private boolean good = true;

  private LinkFaults(Hosts hosts) {
    this.hosts = hosts;
  }

  public static void main(String[] args) throws IOException, InterruptedException {
    SystemCommand.run("ip", "link", "set", "lo", "up");
    boolean good;
    try (Hosts hosts = new Hosts()) {
      hosts.address("amber");
      hosts.address("agents-amber");
      hosts.open();
      good = new LinkFaults(hosts).run(new NetworkFaults(hosts, Path.of(args[0])));
    }
    System.exit(good ? 0 : 1);
  }

  private boolean run(NetworkFaults links) throws IOException, InterruptedException {
    Random random = new Random(1);
    expect("no fault", 0, 0, 0, 15);
    fault("deaf", links::deaf, random, 100, 100, 0, 0);
    fault("cut", links::cut, random, 100, 100, 0, 0);
    fault("loss", links::loss, random, 1, 70, 0, 15);
    fault("delay", links::slow, random, 0, 0, 40, 500);
    fault("split", links::split, random, 0, 0, 0, 15);
    return good;
  }

  private void fault(
      String kind, FaultInjector harm, Random random, int least, int most, int fastest, int slowest)
      throws IOException, InterruptedException {
    ActiveFault done = harm.begin("amber", random);
    expect(kind + ", " + done.detail(), least, most, fastest, slowest);
    done.undo().run();
    expect(kind + " is over", 0, 0, 0, 15);
  }

  /**
   * Requires packet loss (percent) and round-trip time (milliseconds) between the two hosts to be
   * within these bounds.
   */
  private void expect(String what, int least, int most, int fastest, int slowest)
      throws IOException, InterruptedException {
    String output =
        SystemCommand.run(
            "sh",
            "-c",
            "\"$@\" || true",
            "ping",
            "nsenter",
            hosts.enter("agents-amber").get(1),
            "--",
            "ping",
            "-q",
            "-c100",
            "-i0.01",
            "-W1",
            hosts.address("amber"));
    double loss = number(LOSS, output);
    double time = loss < 100 ? number(TIME, output) : 0;
    boolean right = loss >= least && loss <= most && time >= fastest && time <= slowest;
    good &= right;
    System.out.printf(
        "   %-45s %5.1f %% lost, %6.2f ms%s%n", what, loss, time, right ? "" : "  NOT AS IT SAYS");
  }

  private static double number(Pattern pattern, String output) {
    Matcher found = pattern.matcher(output);
    if (!found.find()) {
      throw new IllegalStateException("ping said: " + output);
    }
    return Double.parseDouble(found.group(1));
  }
}
