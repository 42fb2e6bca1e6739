package io.countersign.deploy.node.internal.validator;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** A web server with two ports, and a resolver that gives every name its address, on loopback. */
final class MockSite implements AutoCloseable {
  private static final InetAddress HERE = InetAddress.getLoopbackAddress();

  final DatagramSocket resolver = new DatagramSocket(0, HERE);
  final ServerSocket http = new ServerSocket(0, 8, HERE);
  final ServerSocket tls = new ServerSocket(0, 8, HERE);
  final List<String> queries = new CopyOnWriteArrayList<>();
  final List<String> requests = new CopyOnWriteArrayList<>();
  final List<String> serverNames = new CopyOnWriteArrayList<>();

  /** Gives the response to a request's head. */
  volatile UnaryOperator<String> pages;

  volatile SSLContext identity;
  volatile String version = "TLSv1.3";

  /** What is chosen by ALPN; empty for nothing. */
  volatile String protocol = "acme-tls/1";

  private interface Step {
    void run() throws IOException;
  }

  MockSite() throws IOException {
    repeat(this::resolve);
    repeat(() -> respond(http.accept()));
    repeat(this::handshake);
  }

  private void repeat(Step step) {
    Thread thread =
        new Thread(() -> {
          while (!resolver.isClosed()) {
            try {
              step.run();
            } catch (IOException hungUp) {
              // The validator's result shows it.
            }
          }
        });
    thread.setDaemon(true);
    thread.start();
  }

  private void resolve() throws IOException {
    DatagramPacket packet = new DatagramPacket(new byte[512], 512);
    resolver.receive(packet);
    Message message = new Message(packet.getData());
    queries.add(message.getQuestion().getName().toString());
    message.getHeader().setFlag(Flags.QR);
    if (message.getQuestion().getType() == Type.A) {
      message.addRecord(
          new ARecord(message.getQuestion().getName(), DClass.IN, 0, HERE), Section.ANSWER);
    }
    packet.setData(message.toWire());
    resolver.send(packet);
  }

  private void handshake() throws IOException {
    try (Socket plain = tls.accept();
        SSLSocket socket =
            (SSLSocket) identity.getSocketFactory().createSocket(plain, null, true)) {
      socket.setEnabledProtocols(new String[] {version});
      socket.setHandshakeApplicationProtocolSelector((same, offered) -> {
        ((ExtendedSSLSession) same.getHandshakeSession())
            .getRequestedServerNames()
            .forEach(name -> serverNames.add(((SNIHostName) name).getAsciiName()));
        return offered.equals(List.of("acme-tls/1")) ? protocol : null;
      });
      respond(socket);
    }
  }

  private void respond(Socket socket) throws IOException {
    try (socket) {
      BufferedReader in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
      StringBuilder head = new StringBuilder();
      for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
        head.append(line).append('\n');
      }
      if (!head.isEmpty()) {
        requests.add(head.toString());
        socket
            .getOutputStream()
            .write(pages.apply(head.toString()).getBytes(StandardCharsets.ISO_8859_1));
        in.read(); // Stays silent until the validator hangs up.
      }
    }
  }

  @Override
  public void close() throws IOException {
    resolver.close();
    http.close();
    tls.close();
  }
}
