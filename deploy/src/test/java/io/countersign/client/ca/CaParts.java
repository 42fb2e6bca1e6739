package io.countersign.client.ca;

import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.SampleKey;
import java.util.Map;

/** Fuzz targets for the certificate authority's client. */
public final class CaParts {
  private CaParts() {}

  /** Returns the parts for what a coordinator hands out, given samples by {@link SampleKey}. */
  public static Map<String, Entry> signed(byte[] crl, byte[] ocsp) {
    CaKey key = new CaKey("main", SampleKey.PUBLIC);
    return Map.of(
        "crl",
            Part.of(
                    Form.OCTETS,
                    der ->
                        Part.accepted(
                            RevocationList.verified(key, der)
                                .map(RevocationList::entries)
                                .isPresent()),
                    crl)
                .refusing(),
        "ocsp",
            Part.of(
                    Form.OCTETS,
                    der -> Part.accepted(OcspResponses.verified(key, der).isPresent()),
                    ocsp)
                .refusing());
  }

  public static Map<String, Entry> names() {
    return Map.of(
        "subject",
            Part.text(
                    text -> Names.text(Names.subject(text)),
                    "CN=Example CA,O=Example+OU=a\\,b,C=DE",
                    "2.5.4.3=#0c0161")
                .refusing(IllegalArgumentException.class),
        "alternative-name",
            Part.text(
                    text -> Names.text(Names.alternative(text)),
                    "DNS:*.example.org",
                    "IP:2001:db8::1",
                    "IP:10.0.0.1",
                    "email:a@example.org",
                    "URI:https://example.org/a")
                .refusing(IllegalArgumentException.class));
  }
}
