package io.countersign.deploy.simulate.internal.fault;

import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.deploy.simulate.internal.site.ShareFolder;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.deploy.simulate.internal.storage.SimulatedDisk;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Names the persisted steps of a resharing as the nodes reach them, and kills a node at the chosen
 * one. A name counts the node's steps of one kind, so it does not depend on other nodes' timing.
 */
public final class CrashPoints {
  private static final Duration DOWN = Duration.ofSeconds(1);
  private static final Pattern OF_RESHARING = Pattern.compile("share|destruction|record");

  private final World world;
  private final String chosen;
  private final List<String> reached = new ArrayList<>();
  private final Map<String, Integer> counts = new HashMap<>();

  /** The ids of requests whose steps do not belong to the resharing. */
  private final List<String> load = new ArrayList<>();

  /**
   * @param chosen the step at which to kill, or empty
   */
  public CrashPoints(World world, String chosen) {
    this.world = world;
    this.chosen = chosen;
  }

  public void ignore(Octets request) {
    load.add(request.hex());
  }

  public List<String> reached() {
    return List.copyOf(reached);
  }

  /** Called at each step of a node's disk. */
  public void at(Node node, SimulatedDisk.Step step, String content) {
    if (load.stream().anyMatch(content::contains)) {
      return;
    }
    switch (step) {
      case BEFORE_LOG -> logging(node, "before", content);
      case AFTER_LOG -> logging(node, "after", content);
      case BEFORE_JOURNAL -> reach(node, "before writing its journal");
      case AFTER_JOURNAL -> reach(node, "after writing its journal");
      case BEFORE_RECORD -> reach(node, "before keeping a record");
      case AFTER_RECORD -> reach(node, "after keeping a record");
    }
  }

  /** Called when a device's share directory has changed, before the device does anything else. */
  public void at(Node node, ShareFolder folder, ShareFolder.Change change) {
    if (change.isOfShares() && reach(node, "while " + change.shown())) {
      folder.tear(change);
    }
    reach(node, "after " + change.shown());
  }

  private void logging(Node node, String when, String line) {
    LogRecord entry = LogRecord.ofLine(line.strip());
    if (entry.request().isPresent() || OF_RESHARING.matcher(entry.kind()).find()) {
      reach(node, when + " logging " + entry.kind());
    }
  }

  private boolean reach(Node node, String step) {
    if (!node.isUp()) {
      return false;
    }
    String kind = node.name() + " " + step;
    String name = kind + " #" + counts.merge(kind, 1, Integer::sum);
    reached.add(name);
    if (!name.equals(chosen)) {
      return false;
    }
    world.trace().say("nemesis", "kills " + name);
    node.kill(false);
    world.timeline().after(DOWN, node::start);
    return true;
  }
}
