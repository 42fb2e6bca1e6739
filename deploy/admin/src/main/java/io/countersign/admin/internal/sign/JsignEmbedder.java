package io.countersign.admin.internal.sign;

import io.countersign.client.internal.authenticode.Embedder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import net.jsign.msi.MSIFile;
import net.jsign.pe.PEFile;
import org.bouncycastle.cms.CMSSignedData;

/** Embeds finished signatures with Jsign. Its signer, which calls other hosts, is never used. */
public final class JsignEmbedder implements Embedder {
  @Override
  public void intoPe(Path file, List<CMSSignedData> signatures) throws IOException {
    try (PEFile image = new PEFile(file.toFile())) {
      image.setSignatures(signatures);
      image.save();
    }
  }

  @Override
  public void intoMsi(Path file, List<CMSSignedData> signatures) throws IOException {
    try (MSIFile installer = new MSIFile(file.toFile())) {
      installer.setSignatures(signatures);
      installer.save();
    }
  }
}
