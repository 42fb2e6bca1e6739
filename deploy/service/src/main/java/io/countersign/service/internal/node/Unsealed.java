package io.countersign.service.internal.node;

import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.logon.Logon;
import io.countersign.service.internal.ops.Operations;
import java.util.Arrays;
import java.util.function.Predicate;

/** The parts of a service that exist only while it is unsealed. Secrets: the root key. */
public final class Unsealed {
  private final byte[] root;
  private final KeyServer keys;
  private final Logon logon;
  private final Operations operations;
  private boolean wiped;

  Unsealed(byte[] root, KeyServer keys, Logon logon, Operations operations) {
    this.root = root.clone();
    this.keys = keys;
    this.logon = logon;
    this.operations = operations;
  }

  public KeyServer keys() {
    return keys;
  }

  public Logon logon() {
    return logon;
  }

  public Operations operations() {
    return operations;
  }

  /** Lends a copy of the root key. Returns false if the service was sealed meanwhile. */
  boolean withRoot(Predicate<byte[]> use) {
    byte[] copy;
    synchronized (this) {
      if (wiped) {
        return false;
      }
      copy = root.clone();
    }
    try {
      return use.test(copy);
    } finally {
      Arrays.fill(copy, (byte) 0);
    }
  }

  synchronized void wipe() {
    wiped = true;
    Arrays.fill(root, (byte) 0);
    keys.close();
    logon.close();
  }
}
