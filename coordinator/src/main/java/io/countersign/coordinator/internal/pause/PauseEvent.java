package io.countersign.coordinator.internal.pause;

import java.util.List;

/**
 * An event that {@link PauseStore} journals when signing is paused or resumed. Pauses and consents
 * to resume are given as compact JWS.
 */
sealed interface PauseEvent {
  record Paused(String pause) implements PauseEvent {}

  /** One person's statement counts towards the end of these pauses. */
  record Consented(String resume, List<String> pauses) implements PauseEvent {}

  /** A quorum ended a pause, and with it the open requests of these ids. */
  record Resumed(String pause, List<String> requests) implements PauseEvent {}
}
