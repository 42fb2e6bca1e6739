package io.countersign.device;

/** The datagram transport for queries to satellites and their answers. */
public interface SatelliteLink extends Beats {
  /**
   * Sends a query, best effort: a failure is not reported.
   *
   * @param satellite name of the satellite
   */
  void send(String satellite, byte[] question);
}
