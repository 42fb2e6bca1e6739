package io.countersign.admin.internal.backup;

import io.countersign.admin.internal.backup.format.Box;
import io.countersign.agent.ApproverCard;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Custodians for the backups of tests. */
public final class TestCustodians {
  private TestCustodians() {}

  public static List<ApproverCard.Agreement> freshCards(int count) {
    return Stream.generate(() -> Box.agreement(Box.freshKey())).limit(count).toList();
  }

  /** Returns a custodian for each card. The ring need not know them as people. */
  public static List<Custody.Custodian> holding(List<ApproverCard.Agreement> cards) {
    return IntStream.range(0, cards.size())
        .mapToObj(i ->
            new Custody.Custodian(
                "keeper-" + i, Octets.of(cards.get(i).publicKey().getEncoded()).hex()))
        .toList();
  }

  /** Drafts a renewing backup of a node, which any two of these people of the ring can open. */
  public static Custody.Copy renewingCopy(Ring ring, String node, String... people)
      throws IOException {
    return new BackupPlan(
            List.of(node), List.of(people), Optional.of(2), Optional.empty(), false, true)
        .copies(ring, BackupPlan.WordsCheck.NONE)
        .get(0);
  }
}
