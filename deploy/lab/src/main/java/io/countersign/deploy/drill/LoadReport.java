package io.countersign.deploy.drill;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The result of a {@link LoadDrill}.
 *
 * @param requests the number of accepted requests
 * @param clients the number of concurrent clients
 * @param submitSeconds the time until the last request was accepted
 * @param signSeconds the time from restarting the approvers' nodes until all were signed
 * @param slowestStatusSeconds the slowest {@code status} response during that time
 * @param lost the ids of requests that were accepted but not signed
 * @param wrong the ids of requests whose signature does not verify
 * @param before the coordinator's memory before the first request
 * @param waiting its memory while all requests awaited approval
 * @param after its memory once all were signed
 * @param peakMebibytes its peak resident memory
 */
public record LoadReport(
    int requests,
    int clients,
    double submitSeconds,
    double signSeconds,
    double slowestStatusSeconds,
    List<String> lost,
    List<String> wrong,
    Memory before,
    Memory waiting,
    Memory after,
    double peakMebibytes) {
  /** The limit on the coordinator's peak resident memory. */
  public static final double MOST_MEBIBYTES = 512;

  public LoadReport {
    lost = List.copyOf(lost);
    wrong = List.copyOf(wrong);
  }

  /**
   * A process's memory use after a full garbage collection.
   *
   * @param heapMebibytes the heap in use; -1 if jcmd is not available
   * @param residentMebibytes the resident memory of the whole process
   */
  public record Memory(double heapMebibytes, double residentMebibytes) {}

  /**
   * Returns true if every request was signed correctly and the coordinator stayed below its memory
   * limit.
   */
  @JsonProperty("good")
  public boolean isGood() {
    return requests > 0 && lost.isEmpty() && wrong.isEmpty() && peakMebibytes < MOST_MEBIBYTES;
  }
}
