package io.countersign.service.internal.logon;

import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import java.io.IOException;
import java.security.GeneralSecurityException;

/** Fuzzes the CRL file of the service's logon by certificate. */
public final class CrlParts {
  private CrlParts() {}

  public static Part file(byte[] crl) {
    return Part.file(Form.OCTETS, CertificateModule::crls, crl)
        .refusing(IOException.class, GeneralSecurityException.class);
  }
}
