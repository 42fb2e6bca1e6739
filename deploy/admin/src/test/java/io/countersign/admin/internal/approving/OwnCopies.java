package io.countersign.admin.internal.approving;

import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.sheets.internal.documents.CopyComparison;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Compares a batch as an approver does who names no published repository. */
final class OwnCopies {
  private OwnCopies() {}

  static Map<Integer, CopyComparison> confirm(
      Ring ring, Mandate batch, KeyFacts key, Path directory, Set<String> texts, boolean whole)
      throws IOException {
    IndexFollower follower = new IndexFollower(Optional.empty(), /* full= */ false);
    return BatchCopies.confirm(ring, batch, key, directory, texts, whole, follower).bySlot();
  }
}
