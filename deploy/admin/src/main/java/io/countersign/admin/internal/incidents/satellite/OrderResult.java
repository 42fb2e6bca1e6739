package io.countersign.admin.internal.incidents.satellite;

import io.countersign.protocol.guard.SatelliteReceipt;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * One satellite's answer about one device.
 *
 * @param receipt empty if the satellite did not answer
 */
public record OrderResult(String satellite, String device, Optional<SatelliteReceipt> receipt) {
  public String line() {
    if (receipt.isEmpty()) {
      return satellite + ": no answer about " + device + "; the order may still have been applied";
    }
    SatelliteReceipt got = receipt.get();
    String is = satellite + ": " + device + " is " + (got.on() ? "on" : "off");
    return switch (got.result()) {
      case SatelliteReceipt.DONE, SatelliteReceipt.TOLD ->
          got.votes() == 0 ? is : is + ", " + votes(got);
      case SatelliteReceipt.PENDING -> is + " still, " + votes(got);
      default -> is + "; the order is refused: " + why(got.result());
    };
  }

  private static String votes(SatelliteReceipt got) {
    return got.votes() + " of " + got.needed() + " operators want it " + (got.on() ? "off" : "on");
  }

  private static String why(String check) {
    String reason =
        switch (check) {
          case "order:operator" -> "the card's holder is not in satellite.operators";
          case "order:revoked" -> "the card is revoked";
          case "order:card-expired" -> "the card has expired";
          case "order:expired" -> "it is not valid now: compare the clocks";
          case "order:number" -> "its number is in the future: compare the clocks";
          case SatelliteReceipt.OLD -> "a newer order was already applied";
          default -> "see the satellite's log";
        };
    return reason + " (" + check + ")";
  }

  public Map<String, Object> json() {
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("satellite", satellite);
    all.put("device", device);
    all.put("result", receipt.map(SatelliteReceipt::result).orElse("no-answer"));
    receipt.ifPresent(got -> {
      all.put("state", got.on() ? "on" : "off");
      all.put("number", got.number());
      all.put("votes", got.votes());
      all.put("needed", got.needed());
    });
    return all;
  }
}
