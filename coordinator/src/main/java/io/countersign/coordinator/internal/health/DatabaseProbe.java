package io.countersign.coordinator.internal.health;

import io.countersign.assessment.internal.facts.DatabaseView;
import io.countersign.assessment.internal.facts.DatabaseView.Member;
import io.countersign.protocol.internal.io.TimedSockets;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Reads the replication state and certificate expiry of one PostgreSQL server in the coordinator's
 * database URL. It needs no privilege beyond connecting.
 */
final class DatabaseProbe {
  private static final int SECONDS = 3;
  private static final int SSL_REQUEST = 80877103;

  /**
   * Queries the server's role and log position. Only the existence of the WAL receiver's row is
   * tested, because its columns need privileges.
   */
  private static final String STATE =
      """
      SELECT pg_is_in_recovery(), EXISTS (SELECT FROM pg_stat_wal_receiver),
        CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn()
          ELSE pg_current_wal_lsn() END - '0/0'
      """;

  private final String host;
  private final int port;
  private final Properties settings = new Properties();

  private DatabaseProbe(String host, String port, Properties common) {
    this.host = host;
    this.port = Integer.parseInt(port);
    common.stringPropertyNames().forEach(name -> settings.put(name, common.getProperty(name)));
    settings.putAll(
        Map.of(
            "PGHOST",
            host,
            "PGPORT",
            port,
            "targetServerType",
            "any",
            "connectTimeout",
            "" + SECONDS,
            "socketTimeout",
            "" + SECONDS));
  }

  static List<DatabaseProbe> of(String url, String user, String password) {
    Properties login = new Properties();
    login.putAll(
        Map.of("user", user, "password", password, "socketFactory", TimedSockets.class.getName()));
    Properties all = new Properties();
    try {
      for (DriverPropertyInfo one : DriverManager.getDriver(url).getPropertyInfo(url, login)) {
        if (one.value != null) {
          all.put(one.name, one.value);
        }
      }
    } catch (SQLException notPostgres) {
      return List.of();
    }
    String[] hosts = all.getProperty("PGHOST", "").split(",", -1);
    String[] ports = all.getProperty("PGPORT", "").split(",", -1);
    return IntStream.range(0, hosts.length)
        .mapToObj(at -> new DatabaseProbe(hosts[at], ports[at], all))
        .toList();
  }

  private String address() {
    return host + ":" + port;
  }

  Member late() {
    return new Member(address(), DatabaseView.SILENT, "no answer in time", 0, 0, 0);
  }

  /** Connects to the server, and returns its state. Blocks. */
  Member look() {
    String mode =
        settings.getProperty(
            "sslmode",
            settings.getProperty("ssl", "false").equals("false") ? "prefer" : "verify-full");
    List<X509Certificate> chain = mode.startsWith("verify") ? presented() : List.of();
    long own = chain.isEmpty() ? 0 : end(chain.get(0));
    long authority = chain.isEmpty() ? 0 : authorityUntil(chain.get(chain.size() - 1));
    String name = URLEncoder.encode(settings.getProperty("PGDBNAME", ""), StandardCharsets.UTF_8);
    try (Connection session =
            DriverManager.getConnection("jdbc:postgresql://" + address() + "/" + name, settings);
        Statement statement = session.createStatement();
        ResultSet row = statement.executeQuery(STATE)) {
      row.next();
      String replica = row.getBoolean(2) ? DatabaseView.STREAMING : DatabaseView.DETACHED;
      return new Member(
          address(),
          row.getBoolean(1) ? replica : DatabaseView.PRIMARY,
          "",
          row.getLong(3),
          own,
          authority);
    } catch (SQLException e) {
      return new Member(address(), DatabaseView.SILENT, Causes.of(e), 0, own, authority);
    }
  }

  /**
   * Returns the server's certificate chain, or an empty list. The JDBC driver does not expose it,
   * so this starts a TLS handshake and aborts it.
   */
  private List<X509Certificate> presented() {
    Refusing seen = new Refusing(new ArrayList<>());
    try (Socket plain = new Socket()) {
      plain.connect(new InetSocketAddress(host, port), SECONDS * 1000);
      plain.setSoTimeout(SECONDS * 1000);
      plain.getOutputStream().write(ByteBuffer.allocate(8).putInt(8).putInt(SSL_REQUEST).array());
      if (plain.getInputStream().read() == 'S') {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {seen}, null);
        ((SSLSocket) tls.getSocketFactory().createSocket(plain, host, port, true)).startHandshake();
      }
      return List.of();
    } catch (IOException | GeneralSecurityException refused) {
      return seen.chain();
    }
  }

  private long authorityUntil(X509Certificate last) {
    try (InputStream in = Files.newInputStream(Path.of(settings.getProperty("sslrootcert", "")))) {
      return CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
          .map(X509Certificate.class::cast)
          .filter(one -> one.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
          .mapToLong(DatabaseProbe::end)
          .max()
          .orElse(0);
    } catch (IOException | CertificateException noFile) {
      return 0;
    }
  }

  private static long end(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant().getEpochSecond();
  }

  /** Notes a server's chain, and trusts nobody. */
  private record Refusing(List<X509Certificate> chain) implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] presented, String type)
        throws CertificateException {
      chain.addAll(List.of(presented));
      throw new CertificateException("only the dates were wanted");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] presented, String type)
        throws CertificateException {
      throw new CertificateException("this is no server");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
