package io.countersign.client.ca.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.inventory.CopyStanding;
import io.countersign.protocol.internal.policy.RevocationRule;
import io.countersign.protocol.internal.x509.RevokedEntry;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the devices know of a key's CRLs beyond the CA database. Nobody has signed it.
 *
 * @param devices those that answered
 * @param silent the names of the others
 * @param missing the revocations that the database's newest CRL lacks
 */
public record DeviceCrls(
    List<Device> devices, List<String> silent, List<RevokedEntry> missing, CopyStanding copies) {
  /** The last part of the route, below that of the key. */
  public static final String RESOURCE = "revocations";

  /**
   * @param number of its newest CRL; -1 if it has none
   * @param ahead true if that is above the database's
   * @param missing how many of its revocations the database lacks
   */
  public record Device(String name, BigInteger number, boolean ahead, int missing) {
    private String text() {
      return "%s (CRL %s, further revocations: %d)".formatted(name, number, missing);
    }
  }

  /**
   * Reads the coordinator's answer, which may exceed the protocol's limits on JSON.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static DeviceCrls read(byte[] json) {
    JsonNode answer;
    try {
      answer = new ObjectMapper().readTree(json);
    } catch (IOException e) {
      throw new IllegalArgumentException("it is not JSON", e);
    }
    List<Device> devices = new ArrayList<>();
    for (JsonNode one : answer.path("devices")) {
      String number = one.path("number").asText("-1");
      if (!number.matches("-?[0-9]{1,160}")) {
        throw new IllegalArgumentException("a CRL number is malformed");
      }
      devices.add(
          new Device(
              Name.printable(one.path("name").asText()),
              new BigInteger(number),
              one.path("ahead").asBoolean(),
              one.path("missing").asInt()));
    }
    List<RevokedEntry> missing = new ArrayList<>();
    answer.path("missing").forEach(text -> missing.add(RevokedEntry.parse(text.asText())));
    JsonNode copies = answer.path("copies");
    return new DeviceCrls(
        devices,
        names(answer, "silent"),
        missing,
        new CopyStanding(
            names(copies, "rebuilding"),
            names(copies, "unread"),
            names(copies, "failing"),
            names(copies, "chainAt"),
            names(copies, "uncompared"),
            names(copies, "damaged"),
            copies.path("beganLate").asBoolean()));
  }

  private static List<String> names(JsonNode object, String field) {
    List<String> names = new ArrayList<>();
    object.path(field).forEach(name -> names.add(Name.printable(name.asText())));
    return names;
  }

  /** Says which devices know more than the database; empty if none does. */
  public Optional<String> finding() {
    String names =
        devices.stream()
            .filter(device -> device.ahead() || device.missing() > 0)
            .map(Device::text)
            .collect(Collectors.joining(", "));
    return names.isEmpty() ? Optional.empty() : Optional.of("the CA database is behind " + names);
  }

  /** Says why an answer from the database may be incomplete, with the next steps. */
  public List<String> warnings(String key) {
    return Stream.of(
            copies
                .doubt()
                .map(text ->
                    text + ": repeat this command when 'countersign status' no longer says so"),
            Optional.of(copies.uncompared())
                .filter(names -> !names.isEmpty() && copies.doubt().isEmpty())
                .map(names ->
                    "the CA database is not compared with "
                        + String.join(", ", names)
                        + ": if the coordinator was restored, repeat this command when all devices run"),
            copies.loss().or(copies::gap).map(text -> text + ": see 'countersign status'"),
            problem(key))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Returns the finding with the next step. */
  public Optional<String> problem(String key) {
    return finding().map(text -> text + ", as after a restore: " + RevocationRule.remedy(key));
  }
}
