package io.countersign.deploy.chaos;

/** Nodes that fail together: a device and its approvers' node, or one coordinator. */
record FailureDomain(String name) {
  private static final String AGENTS = "agents-";

  static FailureDomain of(String node) {
    return new FailureDomain(node.startsWith(AGENTS) ? node.substring(AGENTS.length()) : node);
  }
}
