package io.countersign.service.internal.logon;

import static io.countersign.service.internal.logon.Fixtures.PASSWORD;
import static io.countersign.service.internal.logon.Fixtures.PEER;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.service.internal.policy.Caller;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The acceptance scripts check the requests against FreeRADIUS. */
class RadiusLogonIT {
  private static final String SECRET = "a shared secret";
  private static final int ACCEPT = 2;

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Answers with the Filter-Id "ops", and with a Message-Authenticator unless its key is empty. */
  private static byte[] answer(byte[] request, int code, String macKey)
      throws GeneralSecurityException {
    ByteBuffer out = ByteBuffer.allocate(macKey.isEmpty() ? 25 : 43);
    out.put((byte) code).put(request[1]).putShort((short) out.capacity()).put(request, 4, 16);
    out.put(new byte[] {11, 5, 'o', 'p', 's'});
    if (!macKey.isEmpty()) {
      Mac mac = Mac.getInstance("HmacMD5");
      mac.init(new SecretKeySpec(bytes(macKey), "HmacMD5"));
      out.put(new byte[] {80, 18}).put(mac.doFinal(out.array()));
    }
    MessageDigest md5 = MessageDigest.getInstance("MD5");
    md5.update(out.array());
    return out.put(4, md5.digest(bytes(SECRET))).array();
  }

  @Test
  void onlyAnUnchangedAcceptWithAMessageAuthenticatorCounts() throws GeneralSecurityException {
    RadiusRequest request =
        new RadiusRequest(bytes(SECRET), "nas", "archive", bytes(PASSWORD), new SecureRandom());
    byte[] good = answer(request.bytes(), ACCEPT, SECRET);

    assertThat(request.answer(good)).contains(new RadiusRequest.Answer(true, Set.of("ops")));
    for (int rejectOrChallenge : new int[] {3, 11}) {
      assertThat(
              request
                  .answer(answer(request.bytes(), rejectOrChallenge, SECRET))
                  .map(RadiusRequest.Answer::accepted))
          .contains(false);
    }
    assertThat(request.answer(answer(request.bytes(), ACCEPT, "another"))).isEmpty();
    assertThat(request.wasAnsweredWithoutMac()).isFalse();
    assertThat(request.answer(answer(request.bytes(), ACCEPT, ""))).isEmpty();
    assertThat(request.wasAnsweredWithoutMac()).isTrue();
    for (int i = 0; i < good.length; i++) {
      byte[] changed = good.clone();
      changed[i] ^= 1;
      assertThat(request.answer(changed)).isEmpty();
      assertThat(request.answer(Arrays.copyOf(good, i))).isEmpty();
    }
  }

  @Test
  void asksTheNextServerAfterRetransmittingToASilentOne(@TempDir Path folder) throws Exception {
    Fixtures.write(folder.resolve("secret"), SECRET + "\n");
    try (DatagramSocket silent = new DatagramSocket(0, PEER.address());
        DatagramSocket second = new DatagramSocket(0, PEER.address())) {
      Authenticator radius =
          Fixtures.authenticator(
              folder,
              """
              radius { servers = ["127.0.0.1:%d", "127.0.0.1:%d"], secret-file = secret, timeout = 600 ms }
              """
                  .formatted(silent.getLocalPort(), second.getLocalPort()));
      answer(new byte[20], ACCEPT, SECRET); // Loads the classes before the client waits.
      FutureTask<Caller> logon =
          new FutureTask<>(() -> radius.byPassword(PEER, "radius:archive", PASSWORD.toCharArray()));
      new Thread(logon).start();

      DatagramPacket request = receive(second);
      for (String macKey : List.of("", SECRET)) {
        byte[] answer = answer(request.getData(), ACCEPT, macKey);
        second.send(new DatagramPacket(answer, answer.length, request.getSocketAddress()));
      }

      assertThat(logon.get()).isEqualTo(new Caller("radius:archive", Set.of("radius:ops"), 1));
      assertThat(receive(silent).getData()).isEqualTo(receive(silent).getData());
    }
  }

  private static DatagramPacket receive(DatagramSocket socket) throws IOException {
    DatagramPacket packet = new DatagramPacket(new byte[4096], 4096);
    socket.setSoTimeout(30_000);
    socket.receive(packet);
    return packet;
  }
}
