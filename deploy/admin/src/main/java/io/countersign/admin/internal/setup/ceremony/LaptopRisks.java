package io.countersign.admin.internal.setup.ceremony;

import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.key.KeyType;
import java.util.ArrayList;
import java.util.List;

/** Explains who can sign with a new ring of laptops, and what would lose its keys. */
public final class LaptopRisks {
  private LaptopRisks() {}

  /** Returns the lines that the holders read together before the ceremony. */
  public static List<String> lines(Plan plan) {
    List<String> holders = Laptop.in(plan).stream().map(Laptop::holder).toList();
    int all = holders.size();
    int needed = plan.key(RingRecord.SWA).threshold();
    int fatal = all - needed + 1;
    List<String> lines = new ArrayList<>();
    lines.add("WHO CAN SIGN");
    lines.add(
        "  any %d of %s, each with their laptop and their card"
            .formatted(needed, String.join(", ", holders)));
    lines.add("  they can do EVERYTHING: sign, revoke the others, and change the ring");
    lines.add("WHAT LOSES THE KEYS FOR GOOD");
    lines.add(
        "  the loss of %1$d laptops' data, or of %1$d cards or PINs, before they are replaced"
            .formatted(fatal));
    lines.add("IF A HOLDER LEAVES, OR A LAPTOP IS LOST");
    lines.add("  any meeting can revoke the card and the requester, but the share stays usable");
    lines.add(
        "  replacing the share takes a full meeting of %d laptops: the other %d and the new one"
            .formatted(all, all - 1));
    lines.add("KEYS");
    plan.keys().forEach(key -> lines.add("  " + key.name() + ": " + origin(plan, key)));
    return lines;
  }

  private static String origin(Plan plan, PlanKey key) {
    boolean isEd25519 = key.bits() == KeyType.ED25519_BITS;
    String type = isEd25519 ? "Ed25519" : "RSA-" + key.bits();
    if (key.existed()) {
      return type + ", imported; it has been whole, and any old copy still signs";
    }
    return isEd25519
        ? type + "; no dealer, so no machine ever holds it"
        : type + "; dealt by " + plan.lead() + ", which knows it whole for a moment";
  }
}
