package io.countersign.assessment.internal.facts;

import io.countersign.assessment.internal.Step;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.List;

/**
 * Tells how the nodes of a signing cluster (a ring) are run: on one machine, on servers under
 * systemd, or on laptops. Advice to operators asks it for each {@link Step} that differs between
 * these, such as the command that starts a node. The defaults are for nodes on machines of their
 * own.
 */
public sealed interface RingKind {
  /** Tells the kind from the ring's record, which lists only nodes and their addresses. */
  static RingKind of(Ring ring) {
    if (!Laptop.in(ring).isEmpty()) {
      return new Laptops();
    }
    boolean isOnLoopback =
        ring.inForce(Role.COORDINATOR).stream().allMatch(one -> one.address().startsWith("127."));
    return isOnLoopback && !RingHosts.hasSites(ring) ? new Local() : new Servers(ring);
  }

  Step start(String node);

  Step stop(String node);

  /** Returns the steps that make a node run a newly installed package. */
  default List<Step> restart(String node) {
    return List.of(stop(node), start(node));
  }

  /** Returns a step as it is typed on a node's machine, which it names if there are several. */
  default Step at(String node, Step step) {
    return (isInstalled(node) ? step.asRoot() : step).at(node);
  }

  /** Returns the steps that write a node's backup, once the administrators have approved it. */
  default List<Step> sealBackup(String node) {
    return List.of(at(node, Step.run("backup", "seal", node)));
  }

  /** Returns the options with which {@code ring join} makes a new device that is no site's. */
  default List<String> joinOptions(String device) {
    return List.of("--device", device, "--address", "HOST:PORT");
  }

  /** Returns how an administrator's command names a new device. */
  default String operand(String device) {
    return device + ".join";
  }

  /** Returns true if systemd runs the node as a user of its own, as in a ring of sites. */
  default boolean isInstalled(String node) {
    return false;
  }

  /** Returns the nodes that share a node's token and backup renewal, a device first. */
  default List<String> installedWith(String node) {
    return List.of(node);
  }

  /** Returns true if the administrator's commands have the nodes' files, and need no network. */
  default boolean isOnOneMachine() {
    return false;
  }

  /** Returns true if the nodes are meant to run all the time. */
  default boolean isOnline() {
    return true;
  }

  /** A ring on one machine, whose commands create, start and back up the nodes themselves. */
  record Local() implements RingKind {
    @Override
    public Step start(String node) {
      return Step.run("node", "start", node);
    }

    @Override
    public Step stop(String node) {
      return Step.run("node", "kill", node);
    }

    @Override
    public Step at(String node, Step step) {
      return step;
    }

    @Override
    public List<Step> sealBackup(String node) {
      return List.of();
    }

    @Override
    public String operand(String device) {
      return device;
    }

    @Override
    public boolean isOnOneMachine() {
      return true;
    }
  }

  /** A ring whose nodes systemd runs, at sites or on hosts that joined node by node. */
  record Servers(Ring ring) implements RingKind {
    /** Returns the step that has systemd start a node, now and at each boot. */
    public static Step enable(String node) {
      return Step.system("systemctl", "enable", "--now", "countersign@" + node).at(node);
    }

    @Override
    public Step start(String node) {
      return enable(node);
    }

    @Override
    public Step stop(String node) {
      return Step.system("systemctl", "stop", "countersign@" + node).at(node);
    }

    @Override
    public List<Step> restart(String node) {
      return isInstalled(node)
          ? List.of(Step.system("systemctl", "restart", "countersign@*").at(node))
          : RingKind.super.restart(node);
    }

    @Override
    public boolean isInstalled(String node) {
      return RingHosts.hasSites(ring)
          && ring.party(node).filter(party -> party.role() != Role.REQUESTER).isPresent();
    }

    @Override
    public List<String> installedWith(String node) {
      return isInstalled(node) ? RingHosts.neighbours(ring, node) : List.of(node);
    }
  }

  /** A ring of laptops, whose nodes run only while their holders meet. */
  record Laptops() implements RingKind {
    @Override
    public Step start(String node) {
      return Step.run("key", "meeting", "start", "ADDRESS").at(node);
    }

    @Override
    public Step stop(String node) {
      return Step.byHand("press Ctrl-C in the terminal of its meeting").at(node);
    }

    @Override
    public List<String> joinOptions(String device) {
      return List.of("--laptop", device);
    }

    @Override
    public boolean isOnline() {
      return false;
    }
  }
}
