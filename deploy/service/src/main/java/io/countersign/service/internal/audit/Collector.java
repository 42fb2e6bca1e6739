package io.countersign.service.internal.audit;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.tls.AnchoredTls;
import io.countersign.protocol.internal.net.HostRoutes;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * A syslog collector.
 *
 * @param relp whether it speaks RELP, and so acknowledges messages
 * @param authorities the CAs of its certificate; if empty, those of the Java runtime
 * @param identity the client certificate to show
 */
record Collector(
    Endpoint address,
    boolean tls,
    boolean relp,
    List<X509Certificate> authorities,
    Optional<KeyStore.PrivateKeyEntry> identity) {
  private static final int TIMEOUT_MILLIS = 30_000;

  /** Connects a socket, and returns it or the TLS layer above it. */
  Socket connect(Socket plain) throws IOException, GeneralSecurityException {
    plain.connect(HostRoutes.SYSTEM.to(address.host(), address.port()), TIMEOUT_MILLIS);
    plain.setSoTimeout(TIMEOUT_MILLIS);
    plain.setKeepAlive(true);
    if (!tls) {
      return plain;
    }
    SSLSocket socket =
        (SSLSocket)
            context().getSocketFactory().createSocket(plain, address.host(), address.port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private SSLContext context() throws IOException, GeneralSecurityException {
    KeyStore own = KeyStore.getInstance("PKCS12");
    own.load(null, null);
    if (identity.isPresent()) {
      own.setEntry("client", identity.get(), new KeyStore.PasswordProtection(new char[0]));
    }
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(own, new char[0]);
    return AnchoredTls.client(authorities, keys.getKeyManagers());
  }

  @Override
  public String toString() {
    return address.toString();
  }
}
