package io.countersign.admin.internal.signing.ca;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.internal.SerialLookup;
import io.countersign.client.ca.internal.Serials;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** The certificates that a user names, by file or by serial number. */
public final class CertificateFiles {
  private CertificateFiles() {}

  /** Leaves out the issuers that follow a certificate in its file, as in a server's full chain. */
  public static List<X509Certificate> subjects(List<Path> files) throws IOException {
    List<X509Certificate> subjects = new ArrayList<>();
    for (Path file : files) {
      List<X509Certificate> all = CertificateAuthority.readCertificates(file);
      for (X509Certificate certificate : all) {
        if (all.stream().noneMatch(other -> isIssuerOf(certificate, other))) {
          subjects.add(certificate);
        }
      }
    }
    return subjects;
  }

  /** Fetches a certificate by its serial number, as the user typed it. */
  public static X509Certificate stored(CertificateAuthority ca, String serial, Listener listener)
      throws InterruptedException {
    List<Serials.Typed> typed = List.of(Serials.typed(serial));
    return ca.certificate(
            SerialLookup.resolve(ca, typed, /* allowUnknown= */ false, listener::progress).get(0))
        .orElseThrow(() ->
            new AdminException(
                Reason.LOCAL,
                "this CA has no certificate with the serial number " + serial + ": see 'ca list'"));
  }

  private static boolean isIssuerOf(X509Certificate issuer, X509Certificate other) {
    return !issuer.equals(other)
        && issuer.getSubjectX500Principal().equals(other.getIssuerX500Principal());
  }
}
