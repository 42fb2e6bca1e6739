package io.countersign.service.internal.logon;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.tls.Secrets;
import io.countersign.protocol.internal.net.HostRoutes;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.bouncycastle.util.Strings;

/**
 * Checks a password at the first RADIUS server that answers. The Filter-Id attributes of its answer
 * are the user's groups.
 */
final class RadiusModule implements PasswordModule {
  private final RadiusSettings settings;
  private final SecureRandom random = new SecureRandom();

  RadiusModule(RadiusSettings settings) {
    this.settings = settings;
  }

  @Override
  public Optional<Set<String>> check(String user, char[] password) throws IOException {
    byte[] secret = Secrets.octets(settings.secretFile());
    byte[] encoded = Strings.toUTF8ByteArray(password);
    try {
      if (encoded.length > RadiusRequest.PASSWORD_MAX) {
        return Optional.empty();
      }
      List<String> failures = new ArrayList<>();
      for (Endpoint server : settings.servers()) {
        try {
          RadiusRequest.Answer answer =
              ask(
                  server,
                  new RadiusRequest(secret, settings.nasIdentifier(), user, encoded, random));
          return answer.accepted() ? Optional.of(answer.filterIds()) : Optional.empty();
        } catch (PortUnreachableException | UnknownHostException e) {
          failures.add(server + ": no server is there: start it, or correct logon.radius.servers");
        } catch (IOException | GeneralSecurityException e) {
          failures.add(server + ": " + e.getMessage());
        }
      }
      throw new IOException(String.join("; ", failures));
    } finally {
      Arrays.fill(secret, (byte) 0);
      Arrays.fill(encoded, (byte) 0);
    }
  }

  /** Repeats the same packet from the same port, so that the server sees a retransmission. */
  private RadiusRequest.Answer ask(Endpoint server, RadiusRequest request)
      throws IOException, GeneralSecurityException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(HostRoutes.SYSTEM.to(server.host()), server.port());
      byte[] bytes = request.bytes();
      for (int attempt = 0; attempt < settings.attempts(); attempt++) {
        socket.send(new DatagramPacket(bytes, bytes.length));
        Optional<RadiusRequest.Answer> answer = await(socket, request);
        if (answer.isPresent()) {
          return answer.get();
        }
      }
    }
    throw new IOException(
        request.wasAnsweredWithoutMac()
            ? "its answer has no Message-Authenticator, and so could be forged: have the server send one. In FreeRADIUS before 3.2.5, add the lines of docs/service/service.md#logging-on to the section authorize"
            : "no authentic answer: check the shared secret, and that the server lists this machine as a client");
  }

  private Optional<RadiusRequest.Answer> await(DatagramSocket socket, RadiusRequest request)
      throws IOException, GeneralSecurityException {
    long end = System.nanoTime() + settings.timeout().toNanos();
    byte[] buffer = new byte[RadiusRequest.PACKET_MAX];
    Optional<RadiusRequest.Answer> answer = Optional.empty();
    while (answer.isEmpty() && end - System.nanoTime() > 0) {
      socket.setSoTimeout(
          (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())));
      DatagramPacket datagram = new DatagramPacket(buffer, buffer.length);
      try {
        socket.receive(datagram);
      } catch (SocketTimeoutException e) {
        break;
      }
      answer = request.answer(Arrays.copyOf(buffer, datagram.getLength()));
    }
    return answer;
  }
}
