package io.countersign.web.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;

class PeerTest {
  @Test
  void askingForCertificatesLeavesTheSessionUnchanged() throws Exception {
    SSLSession anonymous = SSLContext.getDefault().createSSLEngine().getSession();
    Peer peer = new Peer(InetAddress.getLoopbackAddress(), Optional.of(anonymous), () -> {});

    assertThat(peer.certificates()).isEmpty();
    assertThat(anonymous.getValueNames()).isEmpty();
  }
}
