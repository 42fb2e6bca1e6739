package io.countersign.deploy.client.internal;

/** The result of asking one coordinator for its health. */
public enum CoordinatorState {
  SERVING("serves"),
  STANDBY("stands by"),
  UNREACHABLE("does not answer");

  private final String text;

  CoordinatorState(String text) {
    this.text = text;
  }

  public String text() {
    return text;
  }
}
