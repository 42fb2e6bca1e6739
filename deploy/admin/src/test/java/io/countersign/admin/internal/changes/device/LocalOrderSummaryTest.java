package io.countersign.admin.internal.changes.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.sheets.internal.Change;
import io.countersign.sheets.internal.changes.ConfigurationDiff;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalOrderSummaryTest {
  @Test
  void onlyNewPartiesAndApproversLoseTheirDetails() {
    ConfigurationDiff whole =
        new ConfigurationDiff(
            List.of(
                change("add", "party", "garnet"),
                change("add", "party", "agents-garnet"),
                change("change", "approver", "ada"),
                change("add", "approver", "garnet-1"),
                change("add", "guard", "garnet")));

    assertThat(LocalOrderSummary.folded(whole).lines())
        .containsExactly(
            "add member garnet, agents-garnet, created on this machine",
            "add approver garnet-1: machines that approve like the existing ones",
            "change approver ada",
            "    detail",
            "add guard garnet",
            "    detail");
  }

  private static Change change(String action, String kind, String name) {
    String text = String.join(" ", action, kind, name);
    return new Change(action, kind, List.of(name), text, List.of("detail"));
  }
}
