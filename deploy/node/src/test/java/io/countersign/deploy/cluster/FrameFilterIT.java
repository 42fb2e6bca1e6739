package io.countersign.deploy.cluster;

import static io.countersign.deploy.cluster.Frames.ARTERY;
import static io.countersign.deploy.cluster.Frames.CLUSTER;
import static io.countersign.deploy.cluster.Frames.MISC;
import static io.countersign.deploy.cluster.Frames.SELECTION;
import static io.countersign.deploy.cluster.LoopbackCluster.COORDINATOR;
import static io.countersign.deploy.cluster.LoopbackCluster.DEVICE;
import static io.countersign.deploy.cluster.LoopbackCluster.OTHER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.cluster.protobuf.msg.ClusterMessages;
import akka.protobufv3.internal.ByteString;
import akka.remote.ContainerFormats;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FrameFilterIT {
  private static final byte[] NOTHING = new byte[0];
  private static final int PARCEL = ParcelSerializer.IDENTIFIER;
  private static final String SETTINGS =
      """
      {"akka":{"version":"2.8.5","cluster":{"downing-provider-class":"a.B",\
      "split-brain-resolver":{"active-strategy":"keep-majority"},\
      "typed":{"receptionist":{"distributed-key-count":5}}}}}\
      """;

  private final Ring ring = LoopbackCluster.KEYS.ring();
  private final Frames frames = new Frames(ring, DEVICE, COORDINATOR);

  @Test
  void boundsWhatIsInflated() throws IOException {
    assertThat(gossip(MembershipFilter.MAX_GOSSIP - 4)).hasSize(MembershipFilter.MAX_GOSSIP);
    check(frames.gossip(Frames.gzip(gossip(MembershipFilter.MAX_GOSSIP - 4))));
    byte[] bomb = Frames.gzip(MembershipFilter.MAX_GOSSIP + 1);

    assertRefused(frames.gossip(bomb), "gossip of more than");
    assertRefused(frames.toDaemon("W", bomb), "gossip of more than");
    assertRefused(
        frames.frame("/system/cluster/core/daemon", CLUSTER, "W", bomb), "gossip of more than");
    assertRefused(
        frames.toDaemon("akka.cluster.InternalClusterAction$Welcome", bomb), "not allowed");
  }

  @Test
  void allowsOnlyTheSettingsThatAkkaCompares() {
    check(frames.initJoin(SETTINGS));

    for (String settings :
        List.of(
            "{\"a\":".repeat(100),
            "a.".repeat(400) + "a = 1",
            "{}",
            "{ include \"node.conf\", " + SETTINGS.substring(1),
            "{\"slick\":{\"db\":{\"password\":\"\"}}," + SETTINGS.substring(1),
            SETTINGS.replace("\"a.B\"", "[]"))) {
      assertRefused(frames.initJoin(settings), "manifest 'IJ'");
    }
  }

  @Test
  void refusesCommandsToTheCluster() {
    byte[] victim = frames.address(OTHER).toByteArray();
    for (String command : List.of("D", "L", "PS", "CRP", "akka.cluster.ClusterUserAction$Down")) {
      assertRefused(frames.toDaemon(command, victim), "not allowed");
    }
  }

  @Test
  void refusesAnotherNodesNameOrRole() {
    check(frames.join(DEVICE, "device"));
    check(frames.handshake(DEVICE));
    check(frames.frame(frames.path(DEVICE, "/user/post"), "/user/party", PARCEL, "", NOTHING));

    assertRefused(frames.join(OTHER, "device"), "manifest 'J'");
    assertRefused(frames.join(DEVICE, "coordinator"), "manifest 'J'");
    assertRefused(frames.handshake(OTHER), "manifest 'd'");
    assertRefused(
        frames.frame(frames.path(OTHER, "/user/post"), "/user/party", PARCEL, "", NOTHING),
        "another node's name");
  }

  @Test
  void refusesASecondIncarnationOnOneConnection() {
    FrameFilter filter = new FrameFilter(peer());
    byte[] frame = frames.frame("/user/party", PARCEL, "", NOTHING);
    filter.check(frame, frame.length);
    frame[4]++;

    assertThatThrownBy(() -> filter.check(frame, frame.length))
        .hasMessageContaining("two incarnations");
  }

  @Test
  void refusesEveryMessageThatCanNestOthers() {
    List<String> presence = List.of("user", "presence");
    check(frames.frame("/", SELECTION, "", Frames.selection(presence, MISC, "A", identify(0))));

    assertRefused(frames.frame("/user/party", MISC, "A", identify(1)), "not allowed");
    assertRefused(
        frames.frame("/", SELECTION, "", Frames.selection(presence, SELECTION, "", NOTHING)),
        "serializer 6");
    assertRefused(frames.frame("", ARTERY, "j", NOTHING), "not allowed");
    byte[] groups = new byte[100_000];
    Arrays.fill(groups, (byte) 0x7b); // The start of an unknown protobuf group.
    assertRefused(frames.toDaemon("GS", groups), "malformed");
  }

  @Test
  void refusesWhatProtobufWouldMergeInQuadraticTime() throws IOException {
    ByteString beat =
        ClusterMessages.Heartbeat.newBuilder()
            .setFrom(frames.address(DEVICE))
            .build()
            .toByteString();
    ByteString unknown = ByteString.copyFrom(new byte[] {15 << 3, 0});
    ByteString numberAsSender = ByteString.copyFrom(new byte[] {1 << 3, 0});
    check(frames.toDaemon("HB", beat.toByteArray()));

    assertRefused(frames.toDaemon("HB", beat.concat(beat).toByteArray()), "two values");
    assertRefused(frames.toDaemon("HB", beat.concat(unknown).toByteArray()), "unknown field");
    assertRefused(
        frames.toDaemon("HB", numberAsSender.concat(beat).toByteArray()), "unknown field");
    byte[] unknownInSender = {1 << 3 | 2, 2, 15 << 3, 0};
    assertRefused(frames.toDaemon("HB", unknownInSender), "unknown field");
  }

  @Test
  void checksTheMessagesThatOnlyAkkaParses() throws IOException {
    byte[] twoOverviews = {5 << 3 | 2, 0, 5 << 3 | 2, 0};
    byte[] twoSenders = {1 << 3 | 2, 0, 1 << 3 | 2, 0};
    check(frames.frame("", ARTERY, "g", Arrays.copyOf(twoSenders, 2)));
    check(frames.frame("", ARTERY, "p", new byte[] {1 << 3, 2}));

    assertRefused(frames.gossip(Frames.gzip(twoOverviews)), "two values");
    assertRefused(frames.frame("", ARTERY, "g", twoSenders), "two values");
    assertRefused(frames.frame("", ARTERY, "i", twoSenders), "two values");
    assertRefused(frames.frame("", ARTERY, "p", twoSenders), "unknown field");
  }

  @Test
  void refusesOtherSerializersAndRecipients() {
    for (int serializer : new int[] {1, 2, 3, 4, 7, 8, 9, 11, 20, 22, 28, 30, 36, 40}) {
      assertRefused(frames.frame("/user/party", serializer, "", NOTHING), "not allowed");
    }
    check(frames.frame("/temp/_user_presence_member$a", 35, "", new byte[1]));
    assertRefused(frames.frame("/user/party", 35, "", new byte[1]), "not allowed");
    assertRefused(frames.frame("/temp/../user/party", 35, "", new byte[1]), "not allowed");
    assertRefused(frames.frame("/user/party/api", PARCEL, "", NOTHING), "misdirected");
    assertRefused(frames.frame("/user/party", PARCEL, "a.Class", NOTHING), "misdirected");
  }

  @Test
  void passesTheReplicatorMessagesOfTheFirstRelease() {
    List<String> replicator = List.of("system", "clusterReceptionist", "replicator");

    check(frames.frame("/", SELECTION, "", Frames.selection(replicator, 12, "M", NOTHING)));
  }

  @Test
  void limitsTheRateOfControlMessages() {
    Peer peer = peer();

    assertThat(IntStream.range(0, 5000).filter(i -> peer.mayStillSend(0, 0)).count())
        .isEqualTo(1024);
    long later = Duration.ofSeconds(1).toNanos();
    assertThat(IntStream.range(0, 5000).filter(i -> peer.mayStillSend(0, later)).count())
        .isEqualTo(125);
  }

  @Test
  @Tag("slow")
  void damagedFramesFailInNoOtherWay() throws IOException {
    Random random = new Random(1);
    List<byte[]> samples =
        List.of(
            frames.initJoin(SETTINGS),
            frames.join(DEVICE, "device"),
            frames.handshake(DEVICE),
            frames.gossip(Frames.gzip(gossip(100))));
    int refused = 0;
    for (int i = 0; i < 8000; i++) {
      byte[] sample = samples.get(i % samples.size());
      byte[] frame =
          Arrays.copyOf(sample, i % 5 == 0 ? 1 + random.nextInt(sample.length) : sample.length);
      frame[random.nextInt(frame.length)] = (byte) random.nextInt();
      try {
        check(frame);
      } catch (ForbiddenFrameException e) {
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(4000);
  }

  @Test
  void theScannerShowsEachFrameHoweverItIsSplit() {
    byte[] frame = frames.handshake(DEVICE);
    ByteBuffer stream = ByteBuffer.allocate(5 + 2 * (4 + frame.length));
    stream.order(ByteOrder.LITTLE_ENDIAN).position(5);
    stream.putInt(frame.length).put(frame).putInt(frame.length).put(frame);
    for (int step : new int[] {1, 7, stream.limit()}) {
      List<byte[]> seen = new ArrayList<>();
      FrameScanner scanner = new FrameScanner(1000, (start, length) -> seen.add(start));
      for (int at = 0; at < stream.limit(); at += step) {
        scanner.scan(stream, at, Math.min(stream.limit(), at + step));
      }
      assertThat(seen).containsExactly(frame, frame);
    }
  }

  /** Returns a membership state with one role of the given length. */
  private static byte[] gossip(int length) {
    return ClusterMessages.Gossip.newBuilder()
        .addAllRoles("r".repeat(length))
        .buildPartial()
        .toByteArray();
  }

  /** Returns an Identify whose correlation id is an Option of the given size. */
  private static byte[] identify(int bytes) {
    return ContainerFormats.Identify.newBuilder()
        .setMessageId(
            ContainerFormats.Payload.newBuilder()
                .setSerializerId(MISC)
                .setMessageManifest(ByteString.copyFromUtf8("C"))
                .setEnclosedMessage(ByteString.copyFrom(new byte[bytes])))
        .build()
        .toByteArray();
  }

  private Peer peer() {
    return new Peer(ring.name(), ring.party(DEVICE).orElseThrow(), 0);
  }

  private void check(byte[] frame) {
    new FrameFilter(peer()).check(frame, frame.length);
  }

  private void assertRefused(byte[] frame, String reason) {
    assertThatThrownBy(() -> check(frame))
        .isInstanceOf(ForbiddenFrameException.class)
        .hasMessageContaining(reason);
  }
}
