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
public record SignsOfLife(
    List<SignOfLife> signs,
    List<DeviceToken> deviceTokens,
    List<Flood> floods,
    List<ClockOffset> clocks) {
  public static final SignsOfLife NONE = new SignsOfLife(List.of());

  public SignsOfLife(List<SignOfLife> signs) {
    this(signs, List.of());
  }

  public SignsOfLife(List<SignOfLife> signs, List<DeviceToken> deviceTokens) {
    this(signs, deviceTokens, List.of(), List.of());
  }

  /** Returns a copy in which the given signs replace those of the same parties. */
  public SignsOfLife with(List<SignOfLife> better) {
    Set<String> names = better.stream().map(SignOfLife::name).collect(Collectors.toSet());
    return new SignsOfLife(
        Stream.concat(signs.stream().filter(one -> !names.contains(one.name())), better.stream())
            .toList(),
        deviceTokens,
        floods,
        clocks);
  }

  /** Returns a copy with one more clock, such as the caller's own. */
  public SignsOfLife with(ClockOffset clock) {
    return new SignsOfLife(
        signs, deviceTokens, floods, Stream.concat(clocks.stream(), Stream.of(clock)).toList());
  }

  public Optional<SignOfLife> of(String name) {
    return signs.stream().filter(one -> one.name().equals(name)).findFirst();
  }
}
