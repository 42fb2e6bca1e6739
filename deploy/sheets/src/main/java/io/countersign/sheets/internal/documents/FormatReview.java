package io.countersign.sheets.internal.documents;

import io.countersign.client.internal.openpgp.KeyCertification;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import java.util.List;

/** Reviews the signing input of a signature format, such as the signature file of a JAR. */
public final class FormatReview {
  private static final String WARNING = "warning: ";

  private FormatReview() {}

  /**
   * @param description the title, then any warnings, then untrusted text; without such text, the
   *     bytes themselves are shown
   */
  public static Review of(List<String> description, byte[] bytes, Page page) {
    int at = 1;
    for (; at < description.size() && description.get(at).startsWith(WARNING); at++) {
      page.warn(description.get(at).substring(WARNING.length()));
    }
    if (description.get(0).equals(KeyCertification.DESCRIPTION)) {
      // As text, a user ID could start a row of its own.
      description.stream()
          .skip(at)
          .map(line -> line.split(": ", 2))
          .forEach(field -> page.field(field[0], field[1]));
    } else if (at < description.size()) {
      page.text(String.join("\n", description.subList(at, description.size())));
    } else {
      TextReview.of(bytes, page);
    }
    return page.finish("signing-input", description.get(0), List.of());
  }
}
