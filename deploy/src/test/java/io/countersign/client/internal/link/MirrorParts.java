package io.countersign.client.internal.link;

import io.countersign.client.ClientException;
import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.deploy.fuzz.ScratchFile;
import io.countersign.protocol.internal.link.LinkException;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Fuzz targets for what a terminal gets over HTTP: a package's pieces, and a service's refusal.
 * They come from a thread on a loopback port. An input is only ever the body of an answer, so that
 * none can redirect the client.
 */
public final class MirrorParts {
  private static final Delivery DELIVERY =
      new Delivery(
          Delivery.VERSION,
          "",
          "",
          "",
          0,
          0,
          "0".repeat(32) + ".pieces",
          "A".repeat(43),
          "",
          "",
          "",
          "");

  private static final Set<Integer> PORTS = ConcurrentHashMap.newKeySet();

  private final URI address;
  private volatile byte[] answer = new byte[0];

  private MirrorParts() throws IOException {
    ServerSocket server =
        new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
    address = URI.create("http://127.0.0.1:" + server.getLocalPort());
    PORTS.add(server.getLocalPort());
    Thread thread = new Thread(() -> serve(server), "fuzz-mirror");
    thread.setDaemon(true);
    thread.start();
  }

  /** Returns true if the address is that of a server of this class. */
  public static boolean listensAt(String host, int port) {
    return (host.equals("127.0.0.1") || host.equals("localhost")) && PORTS.contains(port);
  }

  public static Map<String, Entry> parts() throws IOException {
    MirrorParts mirror = new MirrorParts();
    return Map.of(
        "download", mirror.download(0, 200),
        "download-range", mirror.download(Pieces.CLEAR, 206),
        "download-no-range", mirror.download(Pieces.CLEAR, 200),
        "service-refusal", mirror.refusal());
  }

  /**
   * Returns a part for the last piece of a package.
   *
   * @param held the number of bytes that an earlier attempt has left in the file
   */
  private Part download(int held, int status) throws IOException {
    byte[] clear = new byte[held + 100];
    String sha256 = Octets.of(clear).sha256().hex();
    ByteArrayOutputStream pieces = new ByteArrayOutputStream();
    try (OutputStream out = new Pieces(DELIVERY.packageKey()).encrypting(pieces)) {
      out.write(clear);
    }
    int offset = (int) Pieces.encryptedSize(held);
    return Part.of(
            Form.OCTETS,
            rest -> {
              answerWith(status, status == 200 ? offset : 0, rest);
              try (FileChannel file =
                  FileChannel.open(
                      ScratchFile.holding(new byte[held]),
                      StandardOpenOption.READ,
                      StandardOpenOption.WRITE)) {
                new Download(address, DELIVERY, clear.length).into(file, 0, sha256, done -> {});
              }
            },
            Arrays.copyOfRange(pieces.toByteArray(), offset, pieces.size()))
        .refusing(LinkException.class, ClientException.class)
        .upTo(4096);
  }

  private Part refusal() {
    return Part.json(
            body -> {
              answerWith(403, 0, body);
              try {
                Http.post(address, "/", new byte[0]);
                throw new AssertionError("a refusal was taken for an answer");
              } catch (ClientException refused) {
                Part.accepted(!refused.code().equals("unreachable"));
              }
            },
            Map.of("code", "denied", "detail", "no licence"))
        .refusing()
        .upTo(Terminal.MAX_MESSAGE);
  }

  /** Sets the next answer, whose body follows {@code skipped} zero bytes. */
  private void answerWith(int status, int skipped, byte[] body) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.writeBytes(
        Scene.utf8(
            "HTTP/1.1 "
                + status
                + " Fuzz\r\nConnection: close\r\nContent-Length: "
                + (skipped + body.length)
                + "\r\n\r\n"));
    all.writeBytes(new byte[skipped]);
    all.writeBytes(body);
    answer = all.toByteArray();
  }

  private void serve(ServerSocket server) {
    while (!server.isClosed()) {
      try (Socket socket = server.accept()) {
        BufferedReader request =
            new BufferedReader(
                new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
        String line = request.readLine();
        while (line != null && !line.isEmpty()) {
          line = request.readLine();
        }
        socket.getOutputStream().write(answer);
      } catch (IOException e) {
        // The client hangs up once it has read enough.
      }
    }
  }
}
