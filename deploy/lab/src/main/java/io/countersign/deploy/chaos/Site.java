package io.countersign.deploy.chaos;

/**
 * Nodes that fail together: a device and its agents' node, or one coordinator.
 */
record Site(String name) {
  private static final String AGENTS = "agents-";

  static Site of(String node) {
    return new Site(node.startsWith(AGENTS) ? node.substring(AGENTS.length()) : node);
  }
}
