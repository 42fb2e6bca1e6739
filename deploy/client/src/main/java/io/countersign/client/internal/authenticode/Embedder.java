package io.countersign.client.internal.authenticode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.bouncycastle.cms.CMSSignedData;

/**
 * Writes signatures into a file that has none or some of them. The admin library provides it as a
 * service, so that no node has its libraries.
 */
public interface Embedder {
  void intoPe(Path file, List<CMSSignedData> signatures) throws IOException;

  void intoMsi(Path file, List<CMSSignedData> signatures) throws IOException;
}
