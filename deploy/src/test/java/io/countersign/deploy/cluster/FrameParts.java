package io.countersign.deploy.cluster;

import akka.cluster.protobuf.msg.ClusterMessages;
import akka.protobufv3.internal.ByteString;
import akka.remote.ArteryControlFormats;
import akka.remote.ContainerFormats;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.testing.TestRing;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/** The fuzz target for the filter that sees a peer's Artery frames before Akka does. */
public final class FrameParts {
  private static final Ring.Party PEER = Scene.RING.party(TestRing.COORDINATOR).orElseThrow();
  private static final Endpoint AT = Endpoint.parse(PEER.address());
  private static final int UID = 7;
  private static final int MAX_FRAME = 1 << 20;
  private static final String SETTINGS =
      """
      {"akka":{"version":"2.8.5","cluster":{"downing-provider-class":"a.B",\
      "split-brain-resolver":{"active-strategy":"keep-majority"},\
      "typed":{"receptionist":{"distributed-key-count":5}}}}}\
      """;

  // Identifiers of Akka's serializers.
  private static final int CLUSTER = 5;
  private static final int SELECTION = 6;
  private static final int ARTERY = 17;

  private FrameParts() {}

  /** An input is scanned as a whole stream, and then checked as one frame. */
  public static Part frames() throws IOException {
    return Part.of(
            Form.OCTETS,
            input -> {
              new FrameScanner(MAX_FRAME, (start, length) -> {})
                  .scan(ByteBuffer.wrap(input), 0, input.length);
              ByteBuffer stream =
                  ByteBuffer.allocate(9 + input.length).order(ByteOrder.LITTLE_ENDIAN);
              stream.putInt(5, input.length).put(9, input);
              FrameFilter filter = new FrameFilter(new Peer(Scene.RING.name(), PEER, 0));
              new FrameScanner(MAX_FRAME, filter::check).scan(stream, 0, stream.limit());
            },
            samples())
        .refusing(ForbiddenFrameException.class)
        .upTo(MAX_FRAME);
  }

  private static byte[][] samples() throws IOException {
    ClusterMessages.UniqueAddress node =
        ClusterMessages.UniqueAddress.newBuilder()
            .setAddress(
                ClusterMessages.Address.newBuilder()
                    .setProtocol("akka")
                    .setSystem(Scene.RING.name())
                    .setHostname(AT.host())
                    .setPort(AT.port()))
            .setUid(UID)
            .build();
    ArteryControlFormats.Address address =
        ArteryControlFormats.Address.newBuilder()
            .setProtocol("akka")
            .setSystem(Scene.RING.name())
            .setHostname(AT.host())
            .setPort(AT.port())
            .build();
    ByteArrayOutputStream gossip = new ByteArrayOutputStream();
    try (OutputStream zip = new GZIPOutputStream(gossip)) {
      ClusterMessages.Gossip.newBuilder().addAllAddresses(node).buildPartial().writeTo(zip);
    }
    return new byte[][] {
      frame("/user/party", ParcelSerializer.IDENTIFIER, "", Scene.DOCUMENT),
      frame(
          "",
          ARTERY,
          "d",
          ArteryControlFormats.HandshakeReq.newBuilder()
              .setFrom(
                  ArteryControlFormats.UniqueAddress.newBuilder().setAddress(address).setUid(UID))
              .setTo(address)
              .build()
              .toByteArray()),
      toDaemon(
          "IJ",
          ClusterMessages.InitJoin.newBuilder().setCurrentConfig(SETTINGS).build().toByteString()),
      toDaemon(
          "J",
          ClusterMessages.Join.newBuilder()
              .setNode(node)
              .setAppVersion("0.0.0")
              .build()
              .toByteString()),
      toDaemon(
          "GE",
          ClusterMessages.GossipEnvelope.newBuilder()
              .setFrom(node)
              .setTo(node)
              .setSerializedGossip(ByteString.copyFrom(gossip.toByteArray()))
              .build()
              .toByteString())
    };
  }

  private static byte[] toDaemon(String manifest, ByteString message) {
    ContainerFormats.SelectionEnvelope.Builder selection =
        ContainerFormats.SelectionEnvelope.newBuilder()
            .setSerializerId(CLUSTER)
            .setMessageManifest(ByteString.copyFromUtf8(manifest))
            .setEnclosedMessage(message);
    for (String name : List.of("system", "cluster", "core", "daemon")) {
      selection.addPattern(
          ContainerFormats.Selection.newBuilder()
              .setType(ContainerFormats.PatternType.CHILD_NAME)
              .setMatcher(name));
    }
    return frame("/", SELECTION, "", selection.build().toByteArray());
  }

  /** Returns a frame without a sender; an empty path means no recipient. */
  private static byte[] frame(String path, int serializer, String manifest, byte[] payload) {
    String recipient = path.isEmpty() ? "" : "akka://" + Scene.RING.name() + "@" + AT + path;
    ByteBuffer out =
        ByteBuffer.allocate(34 + recipient.length() + manifest.length() + payload.length)
            .order(ByteOrder.LITTLE_ENDIAN);
    out.putInt(0).putLong(UID).putInt(serializer).position(28);
    for (String literal : List.of("", recipient, manifest)) {
      out.putShort((short) literal.length()).put(Scene.utf8(literal));
    }
    return out.put(payload).array();
  }
}
