package io.countersign.sheets.internal.documents;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.licence.Latest;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import java.time.Instant;
import java.util.List;

/** Reviews a software licence or a latest statement. */
public final class LicenceReview {
  private LicenceReview() {}

  public static Review of(Ring ring, byte[] content, Page page) {
    Statement statement;
    try {
      statement = Statement.ofSigningInput(content);
    } catch (EvidenceException other) {
      page.warn("it has the type of a software licence, but is not the signing input of one");
      return TextReview.jws(content, page);
    }
    page.field("product", statement.product());
    page.field("version", statement.version());
    page.detail("SHA-256", statement.sha256());
    String licensed = Headline.name(statement.product()) + " " + statement.version();
    page.headline(
        "Release",
        statement instanceof Licence
            ? "allow " + licensed + " to be installed"
            : "declare " + licensed + " the latest version");
    if (statement instanceof Licence licence) {
      page.field("size", licence.size() + " bytes");
      page.field(
          "for",
          licence.recipient().isEmpty() ? "all terminals" : "terminal " + licence.recipient());
      page.field("not before", Instant.ofEpochSecond(licence.notBefore()));
    } else if (statement instanceof Latest latest) {
      page.field("issued", Instant.ofEpochSecond(latest.issued()));
    }
    page.field("until", Instant.ofEpochSecond(statement.until()));
    page.field("issuer", statement.issuer());
    if (!statement.issuer().equals(ring.name())) {
      page.warn("its issuer is not this ring, " + ring.name());
    }
    page.note("The package is not enclosed: compare your own copy with the SHA-256.");
    return page.finish(
        Purposes.LICENCE,
        statement instanceof Licence
            ? "a licence to install a software package"
            : "a statement that a software package is the latest",
        List.of());
  }
}
