package io.countersign.deploy.simulate.internal.site;

import io.countersign.deploy.simulate.internal.runtime.Trace;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.Restoration;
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
 * Checks nodes that are restored from a backup. A node that lost log entries which the honest
 * coordinator had witnessed must do nothing for that coordinator and must halt (I6). The halt lasts
 * until an operator accepts the loss (I7). No other node may halt, whatever happens to its power or
 * its disk (I9).
 */
public final class RollbackChecker {
  private final Trace trace;
  private final String coordinator;

  /** Each node's highest log head in the coordinator's durable log. */
  private final Map<String, Long> witnessed = new HashMap<>();

  /** Restored nodes whose rollback has not been accepted. */
  private final Set<String> restored = new HashSet<>();

  /** Restored nodes whose rollback the coordinator can prove. */
  private final Set<String> mustHalt = new TreeSet<>();

  /** Restored nodes whose log records the halt. */
  private final Set<String> halted = new HashSet<>();

  /** Nodes restored from a backup, which accept their first rollback by themselves. */
  private final Set<String> fromBackup = new HashSet<>();

  RollbackChecker(Trace trace, String coordinator) {
    this.trace = trace;
    this.coordinator = coordinator;
  }

  /** Called when an entry of a node's log becomes durable. */
  void logged(String node, String line) {
    if (node.equals(coordinator) && isOfKind(line, HeadWitness.WITNESS)) {
      LogRecord record = LogRecord.ofLine(line);
      witnessed.merge(record.text("node"), record.number("n"), Math::max);
    } else if (isOfKind(line, Restoration.RESTORED)) {
      fromBackup.add(node);
    } else if (isOfKind(line, Rollback.FOUND)) {
      halted.add(node);
    } else if (isOfKind(line, Rollback.ACCEPTED)) {
      restored.remove(node);
      fromBackup.remove(node);
      mustHalt.remove(node);
      halted.remove(node);
    }
  }

  private static boolean isOfKind(String line, String kind) {
    return line.contains("\"kind\":\"" + kind + "\"");
  }

  /** Called when a node is restored from a backup whose log has this many entries. */
  void restored(String node, long entries) {
    restored.add(node);
    fromBackup.remove(node);
    if (witnessed.getOrDefault(node, 0L) > entries) {
      mustHalt.add(node);
      trace.say(node, "has lost entries that the coordinator recorded");
    }
  }

  /** Called when a node has opened its log and is running. */
  void started(String node) {
    if (halted.contains(node)) {
      trace.broken("I7", node, "starts although its rollback was not accepted");
    }
  }

  /** Called when a node exits with the integrity failure code. */
  void halts(String node) {
    if (!restored.contains(node)) {
      trace.broken("I9", node, "halts although it was not rolled back");
    } else if (fromBackup.contains(node)) {
      trace.broken("I9", node, "halts although its log says that it was restored from a backup");
    }
  }

  /** Called when a node sends a message. */
  public void left(String node, String to, WireMessage message) {
    boolean act =
        message instanceof DeviceProtocol.Act || message instanceof AgentProtocol.Approved;
    if (act && to.equals(coordinator) && mustHalt.contains(node)) {
      trace.broken("I6", node, "acts for the coordinator on a rolled-back log");
    }
  }

  /** Returns true while some node has yet to halt or to have its rollback accepted. */
  public boolean isPending() {
    return !mustHalt.isEmpty() || !halted.isEmpty();
  }

  /** Called when a device has erased itself, and so will never learn of its rollback. */
  void erased(String device) {
    mustHalt.remove(device);
    halted.remove(device);
  }

  /** Reports any rollback that is still unresolved. Call well after the last fault. */
  public void requireSettled() {
    mustHalt.forEach(node -> trace.broken("I6", node, "has not recovered from its rollback"));
  }
}
