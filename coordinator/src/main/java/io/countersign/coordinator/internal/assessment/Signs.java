package io.countersign.coordinator.internal.assessment;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Signs of life: the last observed states of the parties that {@code GET /v1/status} leaves out;
 * the JSON of {@code GET /v1/signs}.
 */
public record Signs(List<Sign> signs) {
  public static final Signs NONE = new Signs(List.of());

  /** Returns a copy in which the given signs replace those of the same parties. */
  public Signs with(List<Sign> better) {
    Set<String> names = better.stream().map(Sign::name).collect(Collectors.toSet());
    return new Signs(
        Stream.concat(signs.stream().filter(one -> !names.contains(one.name())), better.stream())
            .toList());
  }

  Optional<Sign> of(String name) {
    return signs.stream().filter(one -> one.name().equals(name)).findFirst();
  }
}
