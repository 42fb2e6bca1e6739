package io.countersign.admin.internal.hosts.site;

import io.countersign.admin.internal.hosts.site.Probe.Relayed;
import io.countersign.admin.internal.hosts.site.Probe.Report;
import io.countersign.admin.internal.hosts.site.Probe.Stage;
import io.countersign.admin.internal.hosts.site.Problem.Cause;
import io.countersign.deploy.config.internal.Sites;
import io.countersign.protocol.ceremony.Plan;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * What one host knows of all hosts, itself included, and what follows from it. Each host judges the
 * links that start at it. A link fails once its far end has been up for a while without being
 * reached; a host of which nobody has heard is awaited. Thread-safe.
 */
final class Peers {
  /** How long a link may stay down while its far end is up. */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** A host of which there is no later report has gone. */
  static final Duration FRESH = Duration.ofSeconds(15);

  /** A clock that is further behind shortens the time for which heartbeats keep a device armed. */
  private static final int PARTS_OF_DISARM_TIME = 4;

  private static final long MOST_SKEW_MILLIS = 30_000;
  private static final long LEAST_SKEW_MILLIS = 2_000;

  /** A report, and the tick at which its host made it. */
  private record Known(Report report, long at) {}

  /** The first tick at which a link was down although this run of its far end was up. */
  private record Suspicion(int run, long since) {}

  private final String plan;
  private final List<Sites.Host> hosts;
  private final List<Link> links;
  private final int self;
  private final String software;
  private final long skewMillis;
  private final InstantSource clock;
  private final LongSupplier ticks;
  private final int run = new SecureRandom().nextInt(Integer.MAX_VALUE);

  private final Map<Integer, Known> known = new TreeMap<>();
  private final Set<Integer> heard = new TreeSet<>();

  /** The run that answered, by the index of the link. The next three maps have the same keys. */
  private final Map<Integer, Integer> reached = new HashMap<>();

  private final Map<Integer, Cause> causes = new TreeMap<>();
  private final Map<Integer, Suspicion> suspicions = new HashMap<>();
  private final Map<Integer, Problem> problems = new TreeMap<>();
  private long serial;
  private boolean inCeremony;

  /**
   * @param ticks monotonic, in milliseconds
   */
  Peers(Plan plan, Sites.Host host, String software, InstantSource clock, LongSupplier ticks) {
    this.plan = plan.id();
    this.hosts = Sites.hosts(plan);
    this.links = Link.of(plan);
    this.self = hosts.indexOf(host);
    this.software = software;
    this.clock = clock;
    this.ticks = ticks;
    this.skewMillis =
        Math.max(
            LEAST_SKEW_MILLIS,
            Math.min(MOST_SKEW_MILLIS, plan.guard().disarmAfterMillis() / PARTS_OF_DISARM_TIME));
    report();
  }

  /** Returns the links that this host checks. */
  List<Link> outgoing() {
    return links.stream().filter(link -> link.from() == self).toList();
  }

  /** Returns a probe. A datagram has only this host's report, so that it fits into one packet. */
  synchronized Probe probe(Port port) {
    List<Relayed> reports = new ArrayList<>(List.of(new Relayed(report(), 0)));
    known.forEach((host, one) -> {
      if (host != self && !port.udp()) {
        reports.add(new Relayed(one.report(), ticks.getAsLong() - one.at()));
      }
    });
    return new Probe(plan, port.node(), software, clock.millis(), reports);
  }

  private Report report() {
    Report report =
        new Report(
            self, run, ++serial, stage(), List.copyOf(heard), List.copyOf(problems.values()));
    known.put(self, new Known(report, ticks.getAsLong()));
    return report;
  }

  private Stage stage() {
    if (inCeremony) {
      return Stage.IN_CEREMONY;
    }
    if (!problems.isEmpty()) {
      return Stage.FAILED;
    }
    return outgoing().stream().allMatch(this::isReached) ? Stage.PASSED : Stage.CHECKING;
  }

  private boolean isReached(Link link) {
    Known far = known.get(link.to());
    if (far == null) {
      return false;
    }
    return link.port().udp()
        ? far.report().heard().contains(self)
        : Integer.valueOf(far.report().run()).equals(reached.get(links.indexOf(link)));
  }

  synchronized Probe answer(Port port, Probe question) {
    if (!take(question)) {
      return new Probe("", "", "", 0, List.of());
    }
    return probe(port);
  }

  synchronized void arrived(Port port, Probe datagram) {
    if (take(datagram) && datagram.node().equals(port.node())) {
      heard.add(datagram.reports().get(0).report().host());
    }
  }

  /** Keeps the later reports of a probe. Returns false unless it fits this plan. */
  private boolean take(Probe probe) {
    if (!probe.plan().equals(plan)
        || probe.reports().isEmpty()
        || !probe.reports().stream().allMatch(this::fits)) {
      return false;
    }
    for (Relayed relayed : probe.reports()) {
      Report report = relayed.report();
      long at = ticks.getAsLong() - relayed.ageMillis();
      Known before = known.get(report.host());
      boolean later =
          before == null
              || (before.report().run() == report.run()
                  ? report.serial() > before.report().serial()
                  : at > before.at());
      if (later && report.host() != self) {
        known.put(report.host(), new Known(report, at));
      }
    }
    return true;
  }

  private boolean fits(Relayed relayed) {
    Report report = relayed.report();
    return relayed.ageMillis() >= 0
        && report.host() >= 0
        && report.host() < hosts.size()
        && report.heard().size() <= hosts.size()
        && report.problems().size() <= links.size()
        && report.problems().stream().allMatch(one -> one.link() >= 0 && one.link() < links.size());
  }

  /** Judges the answer to a question. */
  synchronized void answered(Link link, Probe question, Probe answer) {
    if (!take(answer)) {
      missed(link, Cause.OTHER_PLAN);
      return;
    }
    if (!answer.node().equals(link.port().node())) {
      missed(link, Cause.OTHER_NODE);
      return;
    }
    int index = links.indexOf(link);
    int farRun = answer.reports().get(0).report().run();
    long now = clock.millis();
    // The answer was made between the question and now, so no delay can look like a wrong clock.
    long ahead = answer.time() - Math.max(question.time(), Math.min(now, answer.time()));
    causes.remove(index);
    if (!answer.software().equals(software)) {
      problems.put(index, new Problem(index, farRun, Cause.SOFTWARE, 0));
    } else if (ahead > skewMillis || ahead < -skewMillis) {
      problems.put(index, new Problem(index, farRun, Cause.CLOCK, Math.round(ahead / 1000.0)));
    } else {
      reached.put(index, farRun);
    }
  }

  /** Notes that a probe was not, or not yet, seen to arrive. */
  synchronized void missed(Link link, Cause cause) {
    int index = links.indexOf(link);
    causes.put(index, cause);
    Optional<Known> far = up(link.to());
    if (far.isEmpty() || isReached(link)) {
      suspicions.remove(index);
      return;
    }
    int farRun = far.get().report().run();
    Suspicion before = suspicions.get(index);
    if (before == null || before.run() != farRun) {
      suspicions.put(index, new Suspicion(farRun, ticks.getAsLong()));
    } else if (far.get().at() - before.since() > TIMEOUT.toMillis()) {
      problems.put(index, new Problem(index, farRun, cause, 0));
    }
  }

  private Optional<Known> up(int host) {
    return Optional.ofNullable(known.get(host))
        .filter(one -> ticks.getAsLong() - one.at() <= FRESH.toMillis());
  }

  /** Returns the failures of which this host is one end. */
  synchronized List<String> failures() {
    report();
    return known.values().stream()
        .flatMap(one -> one.report().problems().stream().filter(p -> concernsThis(one, p)))
        .map(problem -> problem.text(links, hosts))
        .distinct()
        .toList();
  }

  private boolean concernsThis(Known finder, Problem problem) {
    return finder.report().host() == self
        || (links.get(problem.link()).to() == self && problem.run() == run);
  }

  /** Returns a line for each host that has not passed, by its name. */
  synchronized Map<String, String> awaited() {
    report();
    Map<String, String> lines = new TreeMap<>();
    for (int host = 0; host < hosts.size(); host++) {
      Optional<Report> report = up(host).map(Known::report);
      String name = hosts.get(host).name();
      if (isInCeremony(host) || report.filter(one -> one.stage() == Stage.PASSED).isPresent()) {
        continue;
      }
      if (report.isEmpty()) {
        lines.put(name, absence(host));
      } else if (report.get().problems().isEmpty()) {
        lines.put(name, host == self ? "checking the ports and clocks" : name + " is checking");
      } else {
        String problem = report.get().problems().get(0).text(links, hosts);
        lines.put(name, "waiting for %s, whose check has failed: %s".formatted(name, problem));
      }
    }
    return lines;
  }

  private String absence(int host) {
    String tried =
        causes.entrySet().stream()
            .filter(one -> links.get(one.getKey()).to() == host)
            .map(one -> " (%s: %s)".formatted(links.get(one.getKey()).port(), one.getValue().words))
            .findFirst()
            .orElse("");
    String name = hosts.get(host).name();
    return "waiting for %s, %s%s. If 'ring join --site %s' runs there, check its plan, its name and the firewalls"
        .formatted(
            name,
            known.containsKey(host) ? "which has gone" : "of which no host has heard",
            tried,
            name);
  }

  synchronized void enterCeremony() {
    inCeremony = true;
    problems.clear();
    report();
  }

  /** Returns true once no host needs probes any more. */
  synchronized boolean areAllInCeremony() {
    return IntStream.range(0, hosts.size()).allMatch(this::isInCeremony);
  }

  private boolean isInCeremony(int host) {
    Known one = known.get(host);
    return one != null && one.report().stage() == Stage.IN_CEREMONY;
  }
}
