package io.countersign.deploy.cluster;

import static io.countersign.deploy.cluster.ForbiddenFrameException.require;
import static io.countersign.deploy.cluster.StrictProtobuf.parse;

import akka.remote.ArteryControlFormats;
import akka.remote.ContainerFormats;
import akka.remote.artery.EnvelopeBuffer;
import akka.remote.artery.HeaderBuilder;
import akka.remote.artery.compress.NoInboundCompressions$;
import io.countersign.deploy.cluster.internal.DiscardingSerializer;
import io.countersign.protocol.evidence.Name;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The allow-list for the Artery frames of one inbound connection.
 *
 * <p>Akka deserializes a frame with any serializer on the class path before its untrusted mode
 * applies, delivers it to any actor, and believes the sender that the frame names. Several of its
 * serializers inflate, recurse or parse configuration without a limit. This filter sees a frame
 * first and knows the peer's certificate. It passes only the messages that nodes really exchange,
 * each to its own recipient and in the peer's own name. Used by one thread at a time.
 */
final class FrameFilter {
  // Identifiers of Akka's serializers.
  private static final int CLUSTER = 5;
  private static final int SELECTION = 6;
  private static final int MISC = 16;
  static final int ARTERY = 17;
  private static final int LONG = 18;
  private static final int BOOLEAN = 35;

  // Manifests of the MISC serializer.
  private static final String IDENTIFY = "A";
  private static final String IDENTITY = "B";
  private static final String NONE = "C";

  /** Akka caches actor paths by number, not by size. */
  private static final int MAX_PATH = 512;

  private static final String NAME = "[\\w$+~-]+";
  private static final Pattern ROOT = path("/");
  private static final Pattern PARTY = path("/user/" + Post.PARTY);
  private static final Pattern ASKER = path("/temp/" + NAME);
  private static final Pattern FLUSHER = path("/system/" + NAME);
  private static final Pattern MEMBERSHIP = path("/system/cluster(/" + NAME + "){1,4}");
  private static final Pattern REPLICATOR = path("/system/clusterReceptionist(/" + NAME + "){1,3}");

  private static final Set<String> MEMBERSHIP_SELECTIONS =
      Set.of("/system/cluster/core/daemon", "/system/cluster/heartbeatReceiver");

  private final Peer peer;
  private final HeaderBuilder header = HeaderBuilder.in(NoInboundCompressions$.MODULE$);

  /** The incarnation that the connection's first frame named. */
  private OptionalLong uid = OptionalLong.empty();

  FrameFilter(Peer peer) {
    this.peer = peer;
  }

  private static Pattern path(String path) {
    return Pattern.compile("akka://[^/]+" + path + "(#-?[0-9]+)?");
  }

  /**
   * Checks one frame.
   *
   * @param start the frame, or its first {@link FrameScanner#RETAINED} bytes
   * @param length of the whole frame
   * @throws ForbiddenFrameException if no honest node sends it
   */
  void check(byte[] start, int length) {
    ByteBuffer frame = ByteBuffer.wrap(start).order(ByteOrder.LITTLE_ENDIAN);
    try {
      header.resetMessageFields();
      new EnvelopeBuffer(frame).parseHeader(header);
      check(frame, length);
    } catch (IOException
        | IllegalArgumentException
        | IndexOutOfBoundsException
        | NegativeArraySizeException
        | BufferUnderflowException e) {
      throw new ForbiddenFrameException("a malformed message (" + e.getClass().getName() + ")");
    }
  }

  private void check(ByteBuffer frame, int length) throws IOException {
    long claimed = header.uid();
    require(uid.orElse(claimed) == claimed, "messages of two incarnations");
    uid = OptionalLong.of(claimed);
    String sender = header.senderActorRefPath();
    String recipient = header.recipientActorRefPath();
    String manifest = header.manifest(claimed);
    require(sender == null || isOfPeer(sender), "a message in another node's name");
    require(recipient == null || recipient.length() <= MAX_PATH, "an overlong actor path");
    if (manifest == null || (recipient == null && !header.isNoRecipient())) {
      return; // Compressed with a table of this node's previous incarnation: Akka drops it.
    }
    int serializer = header.serializer();
    if (serializer == ParcelSerializer.IDENTIFIER) {
      require(manifest.isEmpty() && is(PARTY, recipient), "a misdirected parcel");
      return;
    }
    require(length == frame.limit(), "a control message of " + length + " bytes");
    require(peer.mayStillSend(length, System.nanoTime()), "too many control messages");
    byte[] payload = new byte[frame.remaining()];
    frame.get(payload);
    requireAllowed(isAllowed(serializer, manifest, payload, recipient), serializer, manifest);
  }

  private boolean isAllowed(
      int serializer, String manifest, byte[] payload, @Nullable String recipient)
      throws IOException {
    return switch (serializer) {
      case ARTERY -> isAllowedControl(manifest, payload, recipient);
      case SELECTION -> {
        checkSelection(parse(ContainerFormats.SelectionEnvelope.getDefaultInstance(), payload));
        yield manifest.isEmpty() && is(ROOT, recipient);
      }
      case CLUSTER -> is(MEMBERSHIP, recipient) && membership().isAllowed(manifest, payload);
      case MISC ->
          is(PARTY, recipient)
              ? isIdentify(manifest, payload)
              : is(ASKER, recipient) && isIdentity(manifest, payload);
      case BOOLEAN -> manifest.isEmpty() && is(ASKER, recipient);
      case DiscardingSerializer.IDENTIFIER -> is(REPLICATOR, recipient);
      default -> false;
    };
  }

  private void checkSelection(ContainerFormats.SelectionEnvelope selection) throws IOException {
    require(
        selection.getPatternList().stream()
            .allMatch(step -> step.getType() == ContainerFormats.PatternType.CHILD_NAME),
        "an actor selection with a wildcard");
    String path =
        selection.getPatternList().stream()
            .map(ContainerFormats.Selection::getMatcher)
            .collect(Collectors.joining("/", "/", ""));
    int serializer = selection.getSerializerId();
    String manifest = selection.getMessageManifest().toStringUtf8();
    byte[] payload = selection.getEnclosedMessage().toByteArray();
    boolean allowed =
        switch (serializer) {
          case CLUSTER ->
              MEMBERSHIP_SELECTIONS.contains(path) && membership().isAllowed(manifest, payload);
          case MISC -> path.equals(ClusterSettings.PRESENCE_PATH) && isIdentify(manifest, payload);
          case LONG -> path.equals(ClusterSettings.MEMBER_PATH) && manifest.isEmpty();
          case DiscardingSerializer.IDENTIFIER ->
              path.equals("/system/clusterReceptionist/replicator");
          default -> false;
        };
    requireAllowed(allowed, serializer, manifest);
  }

  /** Artery's own protocol, without system messages: nodes do not watch each other's actors. */
  private boolean isAllowedControl(String manifest, byte[] payload, @Nullable String recipient)
      throws IOException {
    if (recipient != null && !is(FLUSHER, recipient)) {
      return false;
    }
    return switch (manifest) {
      case "a" ->
          isPeer(parse(ArteryControlFormats.Quarantined.getDefaultInstance(), payload).getFrom());
      // The notice of termination, its acknowledgement, and the answer to a handshake.
      case "b", "c", "e" ->
          isPeer(
              parse(ArteryControlFormats.MessageWithAddress.getDefaultInstance(), payload)
                  .getAddress());
      case "d" ->
          isPeer(parse(ArteryControlFormats.HandshakeReq.getDefaultInstance(), payload).getFrom());
      case "f", "h" -> {
        var table =
            parse(ArteryControlFormats.CompressionTableAdvertisement.getDefaultInstance(), payload);
        yield isPeer(table.getFrom())
            && table.getKeysList().stream().allMatch(key -> key.length() <= MAX_PATH);
      }
      case "g", "i" -> {
        StrictProtobuf.check(
            ArteryControlFormats.CompressionTableAdvertisementAck.getDescriptor(), payload);
        yield true;
      }
      // A flush, whose payload Akka does not read, and its acknowledgement.
      case "o" -> true;
      case "p" -> {
        StrictProtobuf.check(ArteryControlFormats.FlushAck.getDescriptor(), payload);
        yield true;
      }
      default -> false;
    };
  }

  private static boolean isIdentify(String manifest, byte[] payload) throws IOException {
    return manifest.equals(IDENTIFY)
        && isNone(parse(ContainerFormats.Identify.getDefaultInstance(), payload).getMessageId());
  }

  private boolean isIdentity(String manifest, byte[] payload) throws IOException {
    if (!manifest.equals(IDENTITY)) {
      return false;
    }
    ContainerFormats.ActorIdentity identity =
        parse(ContainerFormats.ActorIdentity.getDefaultInstance(), payload);
    return isNone(identity.getCorrelationId())
        && (!identity.hasRef() || isOfPeer(identity.getRef().getPath()));
  }

  /** Any other correlation id could nest messages without limit. */
  private static boolean isNone(ContainerFormats.Payload id) {
    return id.getSerializerId() == MISC
        && id.getMessageManifest().toStringUtf8().equals(NONE)
        && id.getEnclosedMessage().isEmpty();
  }

  private MembershipFilter membership() {
    return new MembershipFilter(peer, uid.orElseThrow());
  }

  private boolean isOfPeer(String path) {
    return path.length() <= MAX_PATH && path.startsWith(peer.address() + "/");
  }

  private boolean isPeer(ArteryControlFormats.UniqueAddress node) {
    ArteryControlFormats.Address at = node.getAddress();
    return node.getUid() == uid.orElseThrow()
        && peer.isAt(at.getProtocol(), at.getSystem(), at.getHostname(), at.getPort());
  }

  private static boolean is(Pattern path, @Nullable String recipient) {
    return recipient != null && path.matcher(recipient).matches();
  }

  private static void requireAllowed(boolean allowed, int serializer, String manifest) {
    if (!allowed) {
      throw new ForbiddenFrameException(
          "a message that is not allowed (serializer %d, manifest '%s')"
              .formatted(serializer, Name.printable(manifest)));
    }
  }
}
