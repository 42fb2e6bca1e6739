package io.countersign.deploy.chaos;

/** What falls together: a device and the node of its agents. A coordinator is one by itself. */
record Site(String name) {
  private static final String AGENTS = "agents-";

  static Site of(String node) {
    return new Site(node.startsWith(AGENTS) ? node.substring(AGENTS.length()) : node);
  }
}
