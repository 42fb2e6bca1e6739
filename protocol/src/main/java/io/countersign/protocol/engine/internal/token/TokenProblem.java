package io.countersign.protocol.engine.internal.token;

/** A problem of the PKCS#11 token that protects a node's secrets, with the operator's remedy. */
public enum TokenProblem {
  ABSENT("connect the token, and check that the node's user can reach it"),
  NO_ANSWER("check the token and the connection to it"),
  /** The token works, but a call comes close to its time limit. */
  SLOW("check the load on the token and the connection to it"),
  LOCKED("unlock the token, and log in once with its own tool"),
  WRONG_PIN(
      "save the right PIN in the PIN's file, since a refused PIN is not tried again until then"),
  REPLACED("connect the former token; if it is lost, restore the node from a backup or replace it"),
  FAILED("test the token with its own tool");

  private final String cure;

  TokenProblem(String cure) {
    this.cure = cure;
  }

  public String cure() {
    return cure;
  }
}
