package io.countersign.deploy.cluster;

import static io.countersign.deploy.cluster.LoopbackCluster.COORDINATOR;
import static io.countersign.deploy.cluster.LoopbackCluster.KEYS;
import static io.countersign.deploy.cluster.LoopbackCluster.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.jackson.JacksonSerializer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.jdk.javaapi.CollectionConverters;

/** Checks that a peer cannot hand bytes to a Jackson serializer of a node that the test starts. */
class JacksonUnreachableIT {
  /**
   * Akka's three Jackson serializers, then those of request, token, delegation and pause events.
   */
  private static final List<Integer> IDENTIFIERS =
      List.of(31, 32, 33, 0x0c52, 0x0c53, 0x0c55, 0x0c56);

  /** A well-formed {@code expired/1} event. */
  private static final byte[] EVENT = HexFormat.of().parseHex("bf6261741a6b0166f7ff");

  private final LoopbackCluster nodes;
  private final ActorSystem<Void> node;

  JacksonUnreachableIT(@TempDir Path folder) throws IOException {
    nodes = new LoopbackCluster(folder, "127.0.0.1");
    node = nodes.start(COORDINATOR, "", Behaviors.empty());
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void noIdentifierSelectsAkkasJacksonSerializerOrDecompresses() throws IOException {
    Serialization serialization = SerializationExtension.get(node);

    assertThat(CollectionConverters.asJava(serialization.serializerByIdentity()).values())
        .isNotEmpty()
        .noneMatch(JacksonSerializer.class::isInstance);
    for (int id : IDENTIFIERS) {
      String manifest =
          Map.of(0x0c53, "token-ended/1", 0x0c55, "delegation-revoked/1", 0x0c56, "paused/1")
              .getOrDefault(id, "expired/1");
      assertThat(serialization.deserialize(Frames.gzip(1 << 20), id, manifest).failed().get())
          .hasMessageMatching(".* is (disabled|not a CBOR map)");
    }
  }

  @Test
  void aMemberThatNamesSuchASerializerIsDisconnected() throws IOException {
    LoopbackCluster.awaitStatus(node, MemberStatus.up());
    Frames frames = new Frames(nodes.ring(), OTHER, COORDINATOR);
    List<String> daemon = List.of("system", "cluster", "core", "daemon");

    for (int id : IDENTIFIERS) {
      byte[] selection = Frames.selection(daemon, id, "expired/1", EVENT);
      assertDisconnected(frames, frames.frame("/user/" + Post.PARTY, id, "expired/1", EVENT));
      assertDisconnected(frames, frames.frame("/", Frames.SELECTION, "", selection));
    }
  }

  private void assertDisconnected(Frames frames, byte[] frame) throws IOException {
    int port = nodes.address(COORDINATOR).port();
    try (Socket member =
        KEYS.tls(OTHER).getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
      OutputStream out = member.getOutputStream();
      out.write("AKKA\2".getBytes(StandardCharsets.US_ASCII));
      out.write(withLength(frames.handshake(OTHER)));
      out.write(withLength(frame));

      OpenSockets.awaitAtMost(0, List.of(member));
    }
  }

  private static byte[] withLength(byte[] frame) {
    return ByteBuffer.allocate(Integer.BYTES + frame.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(frame.length)
        .put(frame)
        .array();
  }
}
