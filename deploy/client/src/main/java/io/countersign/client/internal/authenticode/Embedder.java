package io.countersign.client.internal.authenticode;

import java.io.IOException;
import java.nio.file.Path;
import org.bouncycastle.cms.CMSSignedData;

/**
 * Writes a signature into an unsigned MSI. The admin library provides it as a service, so that no
 * node has its libraries.
 */
public interface Embedder {
  void embed(Path msi, CMSSignedData signature) throws IOException;
}
