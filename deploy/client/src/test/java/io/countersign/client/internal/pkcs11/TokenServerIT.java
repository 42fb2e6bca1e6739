package io.countersign.client.internal.pkcs11;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.internal.tool.RecordingSigner;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class TokenServerIT {
  @TempDir Path directory;

  private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
  private final RecordingSigner ring = new RecordingSigner();
  private final List<AutoCloseable> open = new ArrayList<>();

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable one : open) {
      one.close();
    }
  }

  private TokenServer listen(Path socket) throws IOException {
    TokenServer server = TokenServer.listen(socket, ring, told::add);
    open.add(server);
    return server;
  }

  private TokenServer serve(UserPrincipal admitted) throws IOException {
    TokenServer server = listen(directory.resolve("a b/socket"));
    FutureTask<Boolean> serving =
        new FutureTask<>(() -> {
          server.serve(admitted);
          return true;
        });
    new Thread(serving).start();
    open.add(serving::get);
    return server;
  }

  private SocketChannel connect(TokenServer server) throws IOException {
    SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(server.path()));
    open.add(channel);
    return channel;
  }

  /** Connects and offers a newer version of the protocol. */
  private SocketChannel greeted(TokenServer server) throws IOException {
    SocketChannel channel = connect(server);
    channel.write(ByteBuffer.wrap(new byte[] {2}));
    assertThat(Channels.newInputStream(channel).read()).isZero();
    return channel;
  }

  private static int read(SocketChannel channel) throws IOException {
    return channel.read(ByteBuffer.allocate(1));
  }

  @Test
  void aMalformedFrameEndsOnlyItsConnection() throws Exception {
    TokenServer server = serve(Files.getOwner(directory));
    SocketChannel good = greeted(server);
    for (int length : new int[] {RpcConnection.MAX_MESSAGE + 1, -1, 0}) {
      SocketChannel bad = greeted(server);
      bad.write(ByteBuffer.wrap(new RpcWriter().uint32(16).uint32(0).uint32(length).toByteArray()));
      assertThat(read(bad)).isEqualTo(-1);
      assertThat(told.take()).startsWith("connection ended: ");
    }
    byte[] request = TokenCallsIT.initialize().toByteArray();
    good.write(ByteBuffer.wrap(new RpcWriter().uint32(16).uint32(0).string(request).toByteArray()));
    byte[] response = RpcWriter.message(Call.INITIALIZE.id, "").toByteArray();
    assertThat(Channels.newInputStream(good).readNBytes(20))
        .isEqualTo(new RpcWriter().uint32(16).uint32(0).string(response).toByteArray());
  }

  @Test
  void refusesAPeerOfAnotherUser() throws Exception {
    UserPrincipal somebodyElse = () -> "somebody-else";
    assertThat(read(connect(serve(somebodyElse)))).isEqualTo(-1);
    assertThat(told.take()).contains("another user");
  }

  @Test
  void aToolBeyondTheLimitWaitsForAPlace() throws Exception {
    TokenServer server = serve(Files.getOwner(directory));
    SocketChannel first = greeted(server);
    for (int i = 1; i < TokenServer.MAX_CONNECTIONS; i++) {
      greeted(server);
    }
    SocketChannel queued = connect(server);
    assertThat(told.take()).contains("wait their turn");
    queued.write(ByteBuffer.wrap(new byte[1]));
    first.close();
    assertThat(read(queued)).isEqualTo(1);
    // The server also ends while a tool waits.
    connect(server);
  }

  @Test
  void aToolThatIsStoppedWhilePeopleDecideGivesItsPlaceBack() throws Exception {
    ring.undecided = true;
    TokenServer server = serve(Files.getOwner(directory));
    RpcWriter frames = new RpcWriter();
    for (RpcWriter call :
        List.of(
            TokenCallsIT.initialize(),
            TokenCallsIT.openSession(),
            TokenCallsIT.signInit(0x40, new byte[0]),
            TokenCallsIT.sign("00", 256),
            // From another thread of the tool.
            TokenCallsIT.openSession())) {
      frames.uint32(16).uint32(0).string(call.toByteArray());
    }
    for (int i = 0; i <= TokenServer.MAX_CONNECTIONS; i++) {
      try (SocketChannel tool = greeted(server)) {
        tool.write(ByteBuffer.wrap(frames.toByteArray()));
        ring.waiting.acquire();
      }
    }
    assertThat(told).contains("not signed: request 12ab stays open");
  }

  @Test
  void theSocketIsPrivateAndGoesWithTheServer() throws Exception {
    TokenServer server = listen(directory.resolve("a b/socket"));
    assertThat(server.address()).endsWith("/a%20b/socket");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(server.path())))
        .isEqualTo("rw-------");
    assertThatThrownBy(() -> listen(server.path())).hasMessageContaining("listens on");
    server.close();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void replacesAStaleSocketAndNothingElse() throws Exception {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
    Path socket = directory.resolve("socket");
    assertThatThrownBy(() -> listen(socket)).hasMessageContaining("mode 700");
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));

    Path file = Files.writeString(directory.resolve("file"), "keep");
    assertThatThrownBy(() -> listen(file)).hasMessageContaining("is not a socket");
    assertThat(file).hasContent("keep");
    assertThatThrownBy(() -> listen(directory.resolve("x".repeat(100))))
        .hasMessageContaining("too long");

    ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(socket))
        .close();
    assertThat(connect(listen(socket)).isConnected()).isTrue();
  }
}
