package io.countersign.deploy.simulate;

import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.Rollback;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.HeadWitness;
import io.countersign.protocol.wire.WireMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The checks for restored folders. A node that lost entries which the honest coordinator had
 * recorded does nothing for that coordinator and halts (I6). The halt lasts until an operator
 * accepts the loss (I7). No other node halts, whatever happens to its power or its disk (I9).
 */
final class RollbackWitness {
  private final Trace trace;
  private final String coordinator;

  /** The greatest head of each node in the coordinator's durable log. */
  private final Map<String, Long> witnessed = new HashMap<>();

  /** Nodes with a restored folder whose loss nobody has accepted. */
  private final Set<String> restored = new HashSet<>();

  /** Those of them whose loss the coordinator can show. */
  private final Set<String> mustHalt = new TreeSet<>();

  /** Those of them whose log records the halt. */
  private final Set<String> halted = new HashSet<>();

  RollbackWitness(Trace trace, String coordinator) {
    this.trace = trace;
    this.coordinator = coordinator;
  }

  /** A line of a node's log is durable. */
  void logged(String node, String line) {
    if (node.equals(coordinator) && isOfKind(line, HeadWitness.WITNESS)) {
      LogRecord record = LogRecord.ofLine(line);
      witnessed.merge(record.text("node"), record.number("n"), Math::max);
    } else if (isOfKind(line, Rollback.FOUND)) {
      halted.add(node);
    } else if (isOfKind(line, Rollback.ACCEPTED)) {
      restored.remove(node);
      mustHalt.remove(node);
      halted.remove(node);
    }
  }

  private static boolean isOfKind(String line, String kind) {
    return line.contains("\"kind\":\"" + kind + "\"");
  }

  /** A node's folder is replaced by a copy whose log has this many entries. */
  void restored(String node, long entries) {
    restored.add(node);
    if (witnessed.getOrDefault(node, 0L) > entries) {
      mustHalt.add(node);
      trace.say(node, "has lost entries that the coordinator recorded");
    }
  }

  /** A node has opened its log and runs. */
  void started(String node) {
    if (halted.contains(node)) {
      trace.broken("I7", node, "starts although its rollback was not accepted");
    }
  }

  /** A node has ended with the exit code for a log that cannot be trusted. */
  void halts(String node) {
    if (!restored.contains(node)) {
      trace.broken("I9", node, "halts although it was not rolled back");
    }
  }

  /** A message leaves a node. */
  void left(String node, String to, WireMessage message) {
    boolean act =
        message instanceof DeviceProtocol.Act || message instanceof AgentProtocol.Approved;
    if (act && to.equals(coordinator) && mustHalt.contains(node)) {
      trace.broken("I6", node, "acts for the coordinator on a rolled-back log");
    }
  }

  /** True while a node has yet to halt, or to have its loss accepted. */
  boolean isPending() {
    return !mustHalt.isEmpty() || !halted.isEmpty();
  }

  /** A device has erased itself, and will never hear of its rollback. */
  void erased(String device) {
    mustHalt.remove(device);
    halted.remove(device);
  }

  /** The faults have been over for long enough. */
  void requireSettled() {
    mustHalt.forEach(node -> trace.broken("I6", node, "has not got over its rollback"));
  }
}
