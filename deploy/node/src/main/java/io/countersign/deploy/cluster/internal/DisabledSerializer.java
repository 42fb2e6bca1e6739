package io.countersign.deploy.cluster.internal;

import akka.actor.ExtendedActorSystem;
import akka.serialization.SerializerWithStringManifest;
import java.io.NotSerializableException;

/**
 * A stand-in that keeps the identifier of a serializer and rejects all input. Akka's configuration
 * can replace a serializer that a library registers, but cannot remove it.
 */
public final class DisabledSerializer extends SerializerWithStringManifest {
  private final String name;
  private final int identifier;

  /** Called by Akka with the name under which the serializer is configured. */
  public DisabledSerializer(ExtendedActorSystem system, String name) {
    this.name = name;
    this.identifier =
        system.settings().config().getInt("akka.actor.serialization-identifiers." + name);
  }

  @Override
  public int identifier() {
    return identifier;
  }

  @Override
  public String manifest(Object message) {
    return "";
  }

  @Override
  public byte[] toBinary(Object message) {
    throw new IllegalArgumentException("serializer " + name + " is disabled");
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    throw new NotSerializableException("serializer " + name + " is disabled");
  }
}
