package io.countersign.deploy.cluster.internal;

import akka.NotUsed;
import akka.serialization.SerializerWithStringManifest;

/**
 * A replacement for the serializer of Akka's replicator that parses nothing. Nodes of the first
 * release run the cluster receptionist and keep sending its messages. Those contain nested
 * compressed data, and no actor here receives them.
 */
public final class DiscardingSerializer extends SerializerWithStringManifest {
  /** The identifier of Akka's {@code ReplicatorMessageSerializer}. */
  public static final int IDENTIFIER = 12;

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object message) {
    return "";
  }

  @Override
  public byte[] toBinary(Object message) {
    throw new IllegalArgumentException("a node sends no replicator messages");
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    return NotUsed.getInstance();
  }
}
