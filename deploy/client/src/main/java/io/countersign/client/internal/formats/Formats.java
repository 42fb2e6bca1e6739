package io.countersign.client.internal.formats;

import io.countersign.client.internal.authenticode.AuthenticodeFormat;
import io.countersign.client.internal.cms.CmsFormat;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.jar.JarFormat;
import io.countersign.client.internal.jws.JwsFormat;
import io.countersign.client.internal.minisign.MinisignFormat;
import io.countersign.client.internal.openpgp.ClearSignedFormat;
import io.countersign.client.internal.openpgp.OpenPgpFormat;
import io.countersign.client.internal.openpgp.RpmFormat;
import io.countersign.client.internal.sigstore.CosignFormat;
import io.countersign.client.internal.sigstore.DsseFormat;
import io.countersign.client.internal.sigstore.SigstoreFormat;
import io.countersign.client.internal.ssh.SshSigFormat;
import io.countersign.client.internal.timestamp.TimeStampFormat;
import java.util.List;
import java.util.Optional;

/** The signature formats that this build knows. */
public final class Formats {
  private static final List<SignatureFormat> ALL =
      List.of(
          // A time-stamp token is CMS too, so it is tried first.
          new TimeStampFormat(),
          new CmsFormat(),
          new JwsFormat(),
          new JarFormat(),
          new AuthenticodeFormat(),
          // Its signing input is that of an OpenPGP signature too.
          new RpmFormat(),
          new OpenPgpFormat(),
          new ClearSignedFormat(),
          new SshSigFormat(),
          new DsseFormat(),
          new CosignFormat(),
          new SigstoreFormat(),
          new MinisignFormat());

  private Formats() {}

  public static List<SignatureFormat> all() {
    return ALL;
  }

  public static Optional<SignatureFormat> named(String name) {
    return ALL.stream().filter(format -> format.name().equals(name)).findFirst();
  }
}
