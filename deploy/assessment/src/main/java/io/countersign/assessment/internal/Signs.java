package io.countersign.assessment.internal;

import io.countersign.protocol.internal.net.Flood;
import io.countersign.protocol.internal.node.ClockOffset;
import io.countersign.protocol.internal.node.DeviceToken;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Signs of life: the last observed states of the parties that {@code GET /v1/status} leaves out;
 * the JSON of {@code GET /v1/signs}.
 */
public record Signs(
    List<Sign> signs,
    List<DeviceToken> deviceTokens,
    List<Flood> floods,
    List<ClockOffset> clocks) {
  public static final Signs NONE = new Signs(List.of());

  public Signs(List<Sign> signs) {
    this(signs, List.of());
  }

  public Signs(List<Sign> signs, List<DeviceToken> deviceTokens) {
    this(signs, deviceTokens, List.of(), List.of());
  }

  /** Returns a copy in which the given signs replace those of the same parties. */
  public Signs with(List<Sign> better) {
    Set<String> names = better.stream().map(Sign::name).collect(Collectors.toSet());
    return new Signs(
        Stream.concat(signs.stream().filter(one -> !names.contains(one.name())), better.stream())
            .toList(),
        deviceTokens,
        floods,
        clocks);
  }

  /** Returns a copy with one more clock, such as the caller's own. */
  public Signs with(ClockOffset clock) {
    return new Signs(
        signs, deviceTokens, floods, Stream.concat(clocks.stream(), Stream.of(clock)).toList());
  }

  public Optional<Sign> of(String name) {
    return signs.stream().filter(one -> one.name().equals(name)).findFirst();
  }
}
