package io.countersign.coordinator.internal.custody;

import io.countersign.coordinator.CustodyView;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Describes a pending order for {@link CustodyView}. */
final class OrderViews {
  private static final String WORKING = "working";

  private OrderViews() {}

  /**
   * The position of an order.
   *
   * @param note an explanation that concerns no single device; may be empty
   */
  record Stage(String phase, List<CustodyView.Wait> waits, boolean blocked, String note) {
    static Stage waiting(boolean blocked, String note) {
      return new Stage(CustodyView.WAITING, List.of(), blocked, note);
    }
  }

  static CustodyView.Wait working(String device) {
    return new CustodyView.Wait(device, WORKING, "");
  }

  /** Returns true if the wait ends without anybody's help. */
  static boolean isPassing(CustodyView.Wait wait) {
    return wait.reason().equals(WORKING) || wait.reason().equals("behind");
  }

  static String cause(ReshareOrder order) {
    return switch (order.reason()) {
      case ORDERED -> "ordered";
      case SCHEDULED -> "scheduled";
      case CATCH_UP -> "catch-up";
    };
  }

  static CustodyView.Order of(
      Participants devices, Stage stage, int runs, List<String> acknowledged, String lastFailure) {
    List<String> parts = new ArrayList<>();
    if (!stage.waits().isEmpty()) {
      parts.add(
          stage.waits().stream()
              .map(OrderViews::text)
              .collect(Collectors.joining(", ", "waits for ", "")));
    }
    if (!stage.note().isEmpty()) {
      parts.add(stage.note());
    }
    if (!lastFailure.isEmpty() && !stage.phase().equals(CustodyView.COMMITTING)) {
      parts.add("the last run failed: " + lastFailure);
    }
    ReshareOrder order = devices.order();
    return new CustodyView.Order(
        order.id().hex(),
        order.name(),
        cause(order),
        order.target().threshold(),
        devices.targets(),
        stage.phase(),
        runs,
        acknowledged,
        order.needed(),
        stage.waits(),
        stage.blocked(),
        devices.culprits(),
        stage.phase() + (parts.isEmpty() ? "" : ": " + String.join("; ", parts)));
  }

  private static String text(CustodyView.Wait wait) {
    String detail = wait.detail().isEmpty() ? "" : ": " + wait.detail();
    return wait.device()
        + (wait.reason().equals(WORKING) ? "" : " (" + wait.reason() + detail + ")");
  }
}
