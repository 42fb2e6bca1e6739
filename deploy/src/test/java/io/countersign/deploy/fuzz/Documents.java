package io.countersign.deploy.fuzz;

import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.testing.TestRing;
import java.security.cert.CertificateEncodingException;
import java.util.HexFormat;
import java.util.List;

/** Fuzzes the content-type detection that every party applies to a document before signing. */
final class Documents implements Entry {
  /** An empty CMS SignedData, and one in BER. */
  private static final List<String> CMS =
      List.of(
          "302306092a864886f70d010702a0163014020101310030" + "0b06092a864886f70d0107013100",
          "308006092a864886f70d010702a0803080020101310030"
              + "8006092a864886f70d0107010000310000000000000000");

  @Override
  public Form form() {
    return Form.OCTETS;
  }

  @Override
  public List<byte[]> samples() {
    try {
      return List.of(
          TestRing.freshCertificate("someone").getEncoded(),
          TestRing.freshCertificate("someone").getTBSCertificate(),
          HexFormat.of().parseHex(CMS.get(0)),
          HexFormat.of().parseHex(CMS.get(1)),
          Scene.utf8(Scene.REQUEST.jws().text()),
          Scene.utf8(Scene.MEMORY.text()),
          Scene.DOCUMENT);
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public boolean take(byte[] octets) {
    return !ContentKind.of(octets).purpose().isEmpty();
  }
}
