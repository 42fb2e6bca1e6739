package io.countersign.client.ca;

import java.io.IOException;
import java.nio.file.Path;

/** Lets the compatibility tests see what a file of certificate profiles sets. */
public final class StoredProfile {
  private StoredProfile() {}

  public static CertificateOptions options(Path file, String name) throws IOException {
    return CertificateProfile.read(file, name).options();
  }
}
